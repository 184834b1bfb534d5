//! Joins fragments as the type `concat_file` of puppetlabs-concat does on the host.
//!
//! A fragment belongs to a file if its `target` is the file's title or path, or if both have the same `tag`. Fragments
//! are sorted by `order`, and then by name. The header of `warn` is an ordinary fragment with the order `0`.

use strata_hiera::Tree;
use strata_puppet::catalog::differs;

use super::finished::{Body, path_of};
use super::{Content, HostCatalog, Resource, forms, reason_of};

pub(crate) const FILE: &str = "Concat_file";
pub(crate) const FRAGMENT: &str = "Concat_fragment";

/// Types that hosts often collect, and that cannot declare a fragment.
const PLAIN_TYPES: [&str; 6] = ["File", "Firewall", "Host", "Ssh_authorized_key", "Sshkey", "User"];

/// A file as far as its fragments are known.
#[derive(Default)]
pub(crate) struct Assembly<'c> {
    pub path: String,
    pub content: Content,
    /// The fragments in `content`, in their order.
    pub fragments: Vec<&'c Resource>,
    /// Says why other fragments, or all, are left out.
    pub doubts: Vec<String>,
}

/// The order or the name of a fragment.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Number(u128),
    Text(String),
}

pub(crate) fn assemble<'c>(host: &'c HostCatalog, tree: &Tree, file: &Resource) -> Assembly<'c> {
    let mut assembly = Assembly { path: path_of(file), ..Assembly::default() };
    if let Err(doubt) = assembly.fill(host, tree, file) {
        assembly.doubts.push(doubt);
    }
    assembly
}

impl<'c> Assembly<'c> {
    fn fill(&mut self, host: &'c HostCatalog, tree: &Tree, file: &Resource) -> Result<(), String> {
        let format = setting(file, "format", "plain")?;
        if format != "plain" {
            return Err(format!("Strata does not merge fragments in the format `{format}`"));
        }
        let is_numeric = setting(file, "order", "numeric")? == "numeric";
        let newline = match setting(file, "ensure_newline", "false")?.as_str() {
            "false" | "no" => "",
            _ if self.path.contains('\\') || self.path.get(1..2) == Some(":") => "\r\n",
            _ => "\n",
        };
        let mut ranked = Vec::new();
        for fragment in &host.catalog.resources {
            if belongs(fragment, file) != Some(false) {
                match rank(fragment, file, is_numeric) {
                    Ok(rank) => ranked.push((rank, fragment)),
                    Err(doubt) => self.leave_out(fragment, &doubt),
                }
            }
        }
        ranked.sort_by(|a, b| a.0.cmp(&b.0));
        if ranked.windows(2).any(|pair| !are_comparable(&pair[0].0, &pair[1].0)) {
            return Err("the numeric order fails on a mix of numbers and words".to_owned());
        }
        if ranked.is_empty() && setting(file, "create_empty_file", "true")? != "true" {
            return Err("without fragments, the file stays as it is".to_owned());
        }
        for (_, fragment) in ranked {
            match self.append(host, tree, fragment, newline) {
                Ok(()) => self.fragments.push(fragment),
                Err(doubt) => self.leave_out(fragment, &doubt),
            }
        }
        Ok(())
    }

    fn append(
        &mut self,
        host: &HostCatalog,
        tree: &Tree,
        fragment: &Resource,
        newline: &str,
    ) -> Result<(), String> {
        let has_newline = match host.body(tree, fragment)? {
            Some(Body::Value(value)) => {
                self.content.push(&host.catalog, &value);
                value.unmark().0.as_str().is_some_and(|text| text.ends_with(newline))
            }
            Some(Body::Served { path, text }) => {
                self.content.push_plain(&text, Some(&path));
                text.ends_with(newline)
            }
            Some(Body::Binary(_)) => return Err("its source is not UTF-8".to_owned()),
            None => return Err("it has no content".to_owned()),
        };
        if !has_newline {
            self.content.push_plain(newline, None);
        }
        Ok(())
    }

    fn leave_out(&mut self, fragment: &Resource, doubt: &str) {
        let title = forms::bare(&fragment.title);
        self.doubts.push(format!("the fragment `{title}` is left out: {doubt}"));
    }
}

/// Whether a resource is a fragment of a file. It is `None` if opaque values decide.
pub(crate) fn belongs(fragment: &Resource, file: &Resource) -> Option<bool> {
    if fragment.ty != FRAGMENT || !fragment.is_collected {
        return Some(false);
    }
    let target = fragment.parameter("target");
    let pairs = [
        target.zip(Some(&file.title)),
        target.zip(file.parameter("path")),
        fragment.parameter("tag").zip(file.parameter("tag")),
    ];
    let mut answer = fragment.other_parameters.is_none().then_some(false);
    for (own, wanted) in pairs.into_iter().flatten() {
        match differs(own, wanted) {
            Some(false) => return Some(true),
            Some(true) => {}
            None => answer = None,
        }
    }
    answer
}

/// Whether a collected resource of this type may bring a `concat` with it.
pub(crate) fn may_declare_file(ty: &str) -> bool {
    !is_plain(ty) && ty != FRAGMENT && ty != "Concat::Fragment"
}

fn is_plain(ty: &str) -> bool {
    PLAIN_TYPES.contains(&ty) || ty.starts_with("Nagios_")
}

/// Says why any file of a host may have fragments that its catalog lacks.
pub(super) fn unseen_fragments(host: &HostCatalog) -> Option<String> {
    let gap = host.catalog.gaps.iter().find(|gap| !gap.collects.is_some_and(is_plain))?;
    Some(match gap.collects {
        Some(ty) => format!("it may have more fragments: the host collects `{ty}` from others"),
        None => format!("it may have more fragments: {}", reason_of(&gap.cause)),
    })
}

/// Returns what a fragment is sorted by, or why its place in the file is unknown.
fn rank(fragment: &Resource, file: &Resource, is_numeric: bool) -> Result<Vec<Rank>, String> {
    if let Some(condition) = &fragment.condition
        && fragment.condition != file.condition
    {
        return Err(reason_of(condition));
    }
    if belongs(fragment, file).is_none() {
        return Err("its target is opaque".to_owned());
    }
    let name = fragment.parameter("name").unwrap_or(&fragment.title);
    if forms::is_opaque(name) {
        return Err(reason_of(name));
    }
    // `concat_file` joins the order and the name and splits them again, so underscores in an order move the boundary.
    let both = format!("{}___{}", setting(fragment, "order", "10")?, forms::bare(&name.unmark().0));
    let rank = |text: &str| match text.parse() {
        Ok(number) if is_numeric && !text.starts_with('+') => Rank::Number(number),
        _ => Rank::Text(text.to_owned()),
    };
    Ok(both.splitn(2, if is_numeric { "___" } else { "__" }).map(rank).collect())
}

/// Whether Ruby can sort two ranks. It fails if their first differing parts are a number and a string.
fn are_comparable(first: &[Rank], second: &[Rank]) -> bool {
    let deciding = first.iter().zip(second).find(|(a, b)| a != b);
    deciding.is_none_or(|(a, b)| std::mem::discriminant(a) == std::mem::discriminant(b))
}

/// Returns a parameter as text. It fails if the parameter is opaque or secret.
fn setting(resource: &Resource, name: &str, default: &str) -> Result<String, String> {
    match resource.parameter(name).or(resource.other_parameters.as_ref()) {
        None => Ok(default.to_owned()),
        Some(value) if value.contains_marks() => {
            Err(format!("its `{name}` is {}", forms::line(value)))
        }
        Some(value) => Ok(forms::bare(value)),
    }
}
