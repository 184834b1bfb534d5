//! `plugin: constructed`, which makes variables and groups from the variables of the sources before it.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path;
use strata_value::{Entry, Kind, Map, Value};

use super::graph::valid_name;
use super::sources::Reader;
use super::yaml::is_empty;
use super::{ALL, GroupId, HostId, Inventory, Section, error, short_name};
use crate::jinja::{Binding, Evaluator, Failure, Variables, is_template};
use crate::plays::member;
use crate::store::Content;
use crate::tagged::{self, UNSAFE};

/// Returns whether Strata could tell all that the plug-in does.
pub(super) fn apply(
    reader: &Reader<'_>,
    options: &Map,
    file: &str,
    inventory: &mut Inventory,
) -> Result<bool, Diagnostics> {
    inventory.find_depths()?;
    inventory.find_members();
    let mut is_below_all = vec![false; inventory.hosts.len()];
    for &host in &inventory.groups[ALL].hosts {
        is_below_all[host] = true;
    }
    let mut plugin = Plugin { reader, options, is_complete: inventory.unread.is_empty() };
    for (host, is_below_all) in is_below_all.into_iter().enumerate() {
        let mut groups = inventory.hosts[host].groups.clone();
        // Most groups get below `all` only after the last source, so its variables are often missing here.
        if is_below_all {
            groups.push(ALL);
            groups.sort_by_key(|id| inventory.groups[*id].rank());
        }
        let values = plugin.compose(&plugin.scope(inventory, host, &groups))?;
        let known =
            Map::new(values.iter().filter(|entry| entry.value.is_known()).cloned().collect());
        inventory.set_for_host(host, &Section { file: Arc::from(file), values: known })?;
        let mut scope = plugin.scope(inventory, host, &groups);
        scope
            .layers
            .push(Map::new(values.into_iter().filter(|entry| !entry.value.is_known()).collect()));
        plugin.join_groups(&scope, inventory)?;
        let rules = options.get("keyed_groups".into()).and_then(Value::as_seq);
        for rule in rules.into_iter().flatten() {
            plugin.join_keyed_groups(rule, &scope, inventory)?;
        }
    }
    Ok(plugin.is_complete)
}

struct Plugin<'p> {
    reader: &'p Reader<'p>,
    options: &'p Map,
    is_complete: bool,
}

impl<'p> Plugin<'p> {
    fn switch(&self, option: &str) -> Option<bool> {
        self.options.get(option.into())?.as_bool()
    }

    fn entries(&self, option: &str) -> &'p [Entry] {
        self.options.get(option.into()).and_then(Value::as_map).map_or(&[], Map::entries)
    }

    fn scope(&self, inventory: &Inventory, host: HostId, groups: &[GroupId]) -> Scope {
        let name = &inventory.hosts[host].name;
        let config = self.reader.config;
        let mut scope = Scope {
            name: name.clone(),
            group_names: Vec::new(),
            layers: Vec::new(),
            merges_maps: config.merges_maps,
            may_have_more: config.caches_facts || !inventory.unread.is_empty(),
        };
        let names: Vec<&str> = groups.iter().map(|id| &*inventory.groups[*id].name).collect();
        for &group in groups {
            scope.layers.extend(
                inventory.groups[group].variables.iter().map(|section| section.values.clone()),
            );
        }
        self.add_files(inventory, "group_vars", &names, &mut scope);
        scope
            .layers
            .extend(inventory.hosts[host].variables.iter().map(|section| section.values.clone()));
        self.add_files(inventory, "host_vars", &[name], &mut scope);
        scope.group_names =
            names.into_iter().filter(|name| *name != "all").map(Value::string).collect();
        scope.group_names.sort_by(Value::total_cmp);
        scope
    }

    fn add_files(&self, inventory: &Inventory, folder: &str, names: &[&str], scope: &mut Scope) {
        if self.switch("use_vars_plugins") != Some(true) {
            return;
        }
        let store = self.reader.store;
        // The plug-in sees the files beside each earlier file, not those of each source.
        for source in &inventory.files[..inventory.files.len() - 1] {
            let directory = path::join(path::parent(source), folder);
            for file in names.iter().flat_map(|name| store.variable_files(&directory, name)) {
                match store.document(&file).as_ref().map(|document| &document.content) {
                    Some(Content::Plain(value)) => scope.layers.extend(value.as_map().cloned()),
                    _ => scope.may_have_more = true,
                }
            }
        }
    }

    /// Returns `None` if Ansible skips the expression, and an unknown value if Strata cannot tell.
    fn evaluate(
        &mut self,
        expression: &Value,
        scope: &Scope,
    ) -> Result<Option<Value>, Diagnostics> {
        let result = match expression.as_str() {
            Some(text) if !is_template(text) => {
                Evaluator::new(scope, self.reader.templates).expression(text, expression.origin())
            }
            _ => Err(Failure::Unknown(String::new())),
        };
        match result {
            Ok(value) => Ok(Some(value)),
            Err(Failure::Unknown(_)) => {
                self.is_complete = false;
                Ok(Some(Value::dynamic()))
            }
            Err(_) => self.fail(expression, "fails", scope).map(|()| None),
        }
    }

    fn fail(&self, expression: &Value, problem: &str, scope: &Scope) -> Result<(), Diagnostics> {
        if self.switch("strict") != Some(true) {
            return Ok(());
        }
        let message = format!("the expression {problem} for the host `{}`", scope.name);
        Err(error(
            expression.origin(),
            message,
            "correct it, or remove `strict` to skip such hosts",
        ))
    }

    fn compose(&mut self, scope: &Scope) -> Result<Vec<Entry>, Diagnostics> {
        let mut entries = Vec::new();
        for entry in self.entries("compose") {
            let Some(value) = self.evaluate(&entry.value, scope)? else { continue };
            // A result is not evaluated again.
            let value = value.map_leaves(|leaf| {
                let template = leaf.as_str().filter(|text| is_template(text));
                template.map(|text| tagged::new(UNSAFE, text))
            });
            entries.push(Entry { value: value.at(entry.value.origin()), ..entry.clone() });
        }
        Ok(entries)
    }

    fn join_groups(&mut self, scope: &Scope, inventory: &mut Inventory) -> Result<(), Diagnostics> {
        for Entry { key, key_origin, value } in self.entries("groups") {
            let result = if value.as_bool().is_some() {
                Some(value.clone())
            } else {
                self.evaluate(value, scope)?
            };
            match result.as_ref().map(Value::kind) {
                Some(Kind::Bool(true)) => {
                    let group = inventory.add_group(&valid_name(&key.to_string()), *key_origin);
                    inventory.add_host(&scope.name, group);
                }
                None | Some(Kind::Bool(false) | Kind::Unknown(_)) => {}
                Some(_) => self.fail(value, "gives no boolean", scope)?,
            }
        }
        Ok(())
    }

    fn join_keyed_groups(
        &mut self,
        rule: &Value,
        scope: &Scope,
        inventory: &mut Inventory,
    ) -> Result<(), Diagnostics> {
        let origin = rule.origin();
        let option = |name| member(rule, name);
        let Some(expression) = option("key") else {
            return Err(error(
                origin,
                "an entry of `keyed_groups` must be a map with a `key`",
                "write `- key: NAME`",
            ));
        };
        let Some(key) = self.evaluate(expression, scope)?.filter(Value::is_known) else {
            return Ok(());
        };
        let is_collection = key.as_seq().is_some() || key.as_map().is_some();
        if is_empty(&key) && !(is_blank(&key) && option("default_value").is_some()) {
            return if is_collection { Ok(()) } else { self.fail(expression, "is empty", scope) };
        }
        if !is_collection && key.as_str().is_none() && !key.is_null() {
            let message = format!("the key is {} for the host `{}`", key.kind_phrase(), scope.name);
            return Err(error(expression.origin(), message, "add `| string`"));
        }
        let parent = match option("parent_group") {
            Some(parent) => Evaluator::new(scope, self.reader.templates).evaluate(parent).ok(),
            None => Some(Value::string("")),
        };
        let names = self.keyed_names(&key, rule);
        let (Some(names), Some(parent)) = (names, parent.as_ref().and_then(Value::as_str)) else {
            self.is_complete = false;
            return Ok(());
        };
        for name in names {
            let group = inventory.add_group(&valid_name(&name), origin);
            inventory.add_host(&scope.name, group);
            if !parent.is_empty() {
                let parent = inventory.add_group(&valid_name(parent), origin);
                inventory.add_child(parent, group, origin);
            }
        }
        Ok(())
    }

    /// Returns `None` if Strata cannot tell a name.
    fn keyed_names(&self, key: &Value, rule: &Value) -> Option<Vec<String>> {
        let text =
            |name: &str, default: &str| rule.member(name).map_or(Some(default.to_owned()), printed);
        let prefix = text("prefix", "")?;
        let separator = text("separator", "_")?;
        let default = member(rule, "default_value");
        let or_default =
            |value: &Value| printed(default.filter(|_| is_blank(value)).unwrap_or(value));
        let drops_separator =
            rule.member("trailing_separator").and_then(Value::as_bool) == Some(false);
        let mut names = Vec::new();
        if let Some(map) = key.as_map() {
            for entry in map {
                let name = printed(&entry.key.to_value())?;
                let is_bare = drops_separator && is_blank(&entry.value);
                names.push(if is_bare {
                    name
                } else {
                    format!("{name}{separator}{}", or_default(&entry.value)?)
                });
            }
        } else if let Some(list) = key.as_seq() {
            names = list.iter().map(or_default).collect::<Option<_>>()?;
        } else {
            names.push(or_default(key)?);
        }
        if prefix.is_empty() && self.switch("leading_separator") == Some(false) {
            return Some(names);
        }
        Some(names.iter().map(|name| format!("{prefix}{separator}{name}")).collect())
    }
}

fn is_blank(value: &Value) -> bool {
    value.is_null() || value.as_str() == Some("")
}

/// Prints a simple value as Python does.
fn printed(value: &Value) -> Option<String> {
    match value.kind() {
        Kind::String(text) => Some(text.to_string()),
        Kind::Int(number) => Some(number.to_string()),
        Kind::Bool(switch) => Some(if switch { "True" } else { "False" }.to_owned()),
        Kind::Null => Some("None".to_owned()),
        _ => None,
    }
}

/// The variables that the plug-in sees for one host.
struct Scope {
    name: String,
    group_names: Vec<Value>,
    /// Weakest first.
    layers: Vec<Map>,
    merges_maps: bool,
    /// Whether cached facts or unread files may define further names.
    may_have_more: bool,
}

impl Variables for Scope {
    fn find(&self, name: &str) -> Binding {
        let unknown = Binding::unknown(String::new());
        match name {
            "inventory_hostname" => return Binding::Final(Value::string(&*self.name)),
            "inventory_hostname_short" => {
                return Binding::Final(Value::string(short_name(&self.name)));
            }
            "group_names" => return Binding::Final(Value::list(self.group_names.clone())),
            "inventory_file" | "inventory_dir" => return unknown,
            _ => {}
        }
        let mut values = self.layers.iter().rev().filter_map(|layer| layer.get(name.into()));
        match values.next() {
            Some(value) if !value.is_known() => unknown,
            Some(value)
                if self.merges_maps && value.as_map().is_some() && values.next().is_some() =>
            {
                unknown
            }
            Some(value) => Binding::Written(value.clone()),
            None if self.may_have_more => unknown,
            None => Binding::Undefined,
        }
    }

    fn has_plugins(&self) -> bool {
        true
    }
}
