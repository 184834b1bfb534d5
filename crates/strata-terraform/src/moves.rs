//! Follows resources to their new addresses (Terraform, "Refactor modules").

use std::collections::{BTreeMap, BTreeSet};

use strata_value::Value;

use crate::{Item, ItemKind, Module};

/// The `moved`, `removed` and `import` blocks of all instances of all local modules.
#[derive(Clone, Debug, Default)]
pub struct Moves {
    /// From and to.
    moved: Vec<[String; 2]>,
    /// What leaves the state, but is not destroyed.
    forgotten: Vec<String>,
    /// The resources that have `destroy = false`.
    kept: Vec<String>,
    imported: Vec<String>,
}

impl Module {
    /// Lists its moves. Call [`Self::items`] first, which finds the instances of the modules.
    pub fn moves(&self) -> Moves {
        let mut moves = Moves::default();
        for frame in &self.state.frames {
            let texts = &self.configuration.modules[frame.module].declarations.blocks().texts;
            let blocks = |name: &str| {
                let all = texts.get(name).and_then(|it| it.written.as_ref()?.as_seq());
                all.map_or_default(|it| it.to_vec())
            };
            let address = |block: &Value, name: &str| {
                Some(format!("{}{}", frame.prefix, block.member(name)?.as_str()?))
            };
            for block in blocks("moved") {
                let ends = address(&block, "from").zip(address(&block, "to"));
                moves.moved.extend(ends.map(<[String; 2]>::from));
            }
            moves.imported.extend(blocks("import").iter().filter_map(|it| address(it, "to")));
            for block in blocks("removed") {
                let destroys = block.member("lifecycle").and_then(|it| it.member("destroy"));
                if destroys.and_then(Value::as_bool) != Some(true) {
                    moves.forgotten.extend(address(&block, "from"));
                }
            }
            for text in texts.values() {
                let destroys = text.written.as_ref().and_then(|it| it.member("destroy"));
                if let (Some(owner), Some(false)) = (&text.owner, destroys.and_then(Value::as_bool))
                {
                    moves.kept.push(format!("{}{owner}", frame.prefix));
                }
            }
        }
        moves
    }
}

impl Moves {
    /// Returns the items of an older version at the addresses that they move to, and the old address for each new one.
    ///
    /// Besides the `moved` blocks, Terraform moves a resource that gains or loses `count`, if none names it.
    pub fn applied_to(&self, old: &[Item], new: &[Item]) -> (Vec<Item>, BTreeMap<String, String>) {
        let old_addresses: BTreeSet<_> = old.iter().map(|it| it.address.as_str()).collect();
        // A block whose `count` fails has an address without a key, but is no place to move to.
        let valid =
            new.iter().filter(|it| it.value.is_ok() || old_addresses.contains(&*it.address));
        let new_addresses: BTreeSet<_> = valid.map(|it| it.address.as_str()).collect();
        let mut items = old.to_vec();
        let mut former = BTreeMap::new();
        for item in items.iter_mut().filter(|it| !new_addresses.contains(&*it.address)) {
            let mut address = self.destination(&item.address);
            if item.is_resource && !self.names(&item.address) && !new_addresses.contains(&*address)
            {
                let other = match address.strip_suffix("[0]") {
                    Some(single) => single.to_owned(),
                    None => format!("{address}[0]"),
                };
                if new_addresses.contains(&*other) {
                    address = other;
                }
            }
            let is_free = !old_addresses.contains(&*address) && !former.contains_key(&address);
            if is_free && new_addresses.contains(&*address) {
                let old = std::mem::replace(&mut item.address, address.clone());
                if item.kind == ItemKind::Block {
                    former.insert(address, old);
                }
            }
        }
        (items, former)
    }

    /// Whether a `removed` block keeps the object at an address from being destroyed.
    pub fn forgets(&self, address: &str) -> bool {
        self.forgotten.iter().any(|start| rest_after(start, address).is_some())
    }

    /// Whether the object at an address belongs to a resource with `destroy = false`.
    pub fn keeps(&self, address: &str) -> bool {
        self.kept.iter().any(|start| rest_after(start, address).is_some())
    }

    /// Whether an `import` block without `for_each` names an address.
    pub fn imports(&self, address: &str) -> bool {
        self.imported.iter().any(|it| it == address)
    }

    /// Whether a `moved` or a `removed` block names an object below an address, as in a call of a remote module.
    pub fn takes_from(&self, address: &str) -> bool {
        let mut sources = self.moved.iter().map(|[from, _]| from).chain(&self.forgotten);
        sources.any(|from| rest_after(address, from).is_some_and(|rest| rest.contains('.')))
    }

    /// Whether a `moved` block names a resource or one of its instances.
    fn names(&self, address: &str) -> bool {
        let resource = address.trim_suffix("[0]");
        self.moved.iter().flatten().any(|end| rest_after(resource, end).is_some())
    }

    /// Follows a chain of moves, in which each counts once.
    pub fn destination(&self, address: &str) -> String {
        let mut address = address.to_owned();
        let mut unused: Vec<_> = self.moved.iter().collect();
        while let Some((at, next)) =
            unused.iter().enumerate().find_map(|(at, it)| Some((at, step(it, &address)?)))
        {
            unused.remove(at);
            address = next;
        }
        address
    }
}

fn step([from, to]: &[String; 2], address: &str) -> Option<String> {
    let rest = rest_after(from, address)?;
    // With a key on either end, the move is that of one instance.
    let is_of_other_instance = rest.starts_with('[') && to.ends_with(']');
    (!is_of_other_instance).then(|| format!("{to}{rest}"))
}

fn rest_after<'a>(start: &str, address: &'a str) -> Option<&'a str> {
    address.strip_prefix(start).filter(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}
