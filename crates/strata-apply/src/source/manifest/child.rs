//! The `apply` type: a child manifest. It follows the page "Apply" of CCM's manual.

use std::path::Path;

use strata_ccm::Manifest;
use strata_ccm::environment::World as _;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_expr::value::string_bytes;

use super::load::{Inherited, Item, Loader};
use super::scope::Scope;
use crate::Mode;
use crate::problem::Problem;
use crate::source::{Body, Resource};

/// The nesting of child manifests. Deeper nesting is an error.
const MAX_DEPTH: usize = 10;

/// Loads the members and returns their group.
pub(super) fn load<'a>(
    loader: &mut Loader<'a>,
    item: &Item<'a>,
    mut members: Inherited<'a>,
    is_managed: bool,
) -> Result<Resource<'a>, Diagnostics> {
    let mut p = item.properties(item.declaration.properties());
    p.choice("ensure", &[("present", ())]);
    p.choice("provider", &[("ccmmanifest", ())]);
    p.value("data");
    if p.string("name").is_some_and(|name| name.contains("://")) {
        p.invalid(
            "name",
            "`apply` takes a file, not a URL",
            "use a path relative to this manifest",
        );
    }
    let (is_noop, only_checks) = (p.flag("noop"), p.flag("health_check_only"));
    let allows_apply = p.bool("allow_apply").unwrap_or(true);
    let mut group = item.group(p)?;
    members.mode = match members.mode {
        Mode::Apply if only_checks => Mode::Monitor,
        Mode::Apply if is_noop => Mode::Plan,
        mode => mode,
    };
    members.depth += 1;
    group.body = if is_managed {
        expand(loader, item, &item.scope, &members, allows_apply)?
    } else if item.scope.is_left_out {
        expand_left_out(loader, item, &members)
    } else {
        let mut left_out = Loader::default();
        expand_left_out(&mut left_out, item, &members);
        loader.stand_for(left_out)
    };
    if members.mode == Mode::Plan {
        group.mode = Mode::Plan;
    }
    Ok(group)
}

/// Reads a manifest for its ids and paths. It is meant for other hosts, so it need not exist or be valid here.
fn expand_left_out<'a>(
    loader: &mut Loader<'a>,
    item: &Item<'a>,
    members: &Inherited<'a>,
) -> Body<'a> {
    let scope = Scope { is_left_out: true, ..item.scope.lenient() };
    // Nothing in it is applied, so `allow_apply` has nothing to refuse.
    expand(loader, item, &scope, members, true).unwrap_or_else(|_| {
        loader.has_unknown_paths = true;
        Body::LeftOut(String::new(), Vec::new())
    })
}

/// Stands for a manifest that a check cannot read without the host.
fn skip<'a>(loader: &mut Loader<'a>) -> Body<'a> {
    loader.has_unknown_ids = true;
    Body::LeftOut(String::new(), Vec::new())
}

fn expand<'a>(
    loader: &mut Loader<'a>,
    item: &Item<'a>,
    parent: &Scope<'a>,
    members: &Inherited<'a>,
    allows_apply: bool,
) -> Result<Body<'a>, Diagnostics> {
    if loader.is_too_deep {
        return Ok(Body::Group(0..0));
    }
    if members.depth > MAX_DEPTH {
        loader.is_too_deep = true;
        let message = format!("manifests are nested more than {MAX_DEPTH} levels deep");
        let error =
            Diagnostic::error("manifest-structure", message).at(item.declaration.span(), "");
        return Err(error.hint("check for a manifest that applies itself, directly or not").into());
    }
    let fail = |why, help| Err(item.error(Problem::certain(why).help(help)));
    let inputs = parent.source.inputs;
    let (content, marks) = match parent.now().read_file(item.name.reveal()) {
        _ if parent.has_guessed() => return Ok(skip(loader)),
        Ok(content) => content.unmark(),
        Err(why) => {
            return fail(
                why,
                "the path is relative to the parent manifest, and must exist before the run",
            );
        }
    };
    let path = parent.directory.join(item.name.reveal());
    let name = parent.directory.join(item.name.to_string()).display().to_string();
    let text = strata_codec::decode(&name, string_bytes(&content).unwrap_or_default().to_vec())?;
    let file = if marks.is_empty() {
        inputs.sources().add(name, text)
    } else {
        inputs.sources().add_private(name, text)
    };
    let scope =
        Scope { directory: path.parent().unwrap_or(Path::new("")).into(), ..parent.clone() };
    let keys = parent.keys.for_child(item.get("data"));
    let inputs = inputs.for_child(&parent.data, item.get("data")).keys_of_parent(&keys);
    let declared = Manifest::declare(&file, &inputs.in_world(&scope.now()), &mut loader.warnings);
    if scope.has_guessed() {
        return Ok(skip(loader));
    }
    let declared = declared?;
    if !allows_apply && declared.resources.iter().any(|resource| resource.kind() == "apply") {
        return fail(
            "the manifest applies other manifests".into(),
            "remove `allow_apply: false` if you trust it",
        );
    }
    let start = loader.resources.list.len();
    loader.manifest(declared, scope, members);
    Ok(Body::Group(start..loader.resources.list.len()))
}
