//! Describes a variable, a local, an output or a function.

use std::sync::{Arc, LazyLock};

use crate::disclosure::{HclVariable, ShownRows, ShownValues, shown_description};
use strata_eval::Functions;
use strata_files::{Files, Memory};

use super::Subject;
use super::modules::{Modules, Target};
use crate::kind::FileKind;
use crate::request::{Request, excerpt};
use crate::{Hover, values};

/// A machine without files, for the descriptions of Terraform's functions.
struct NoHost(Memory);

impl strata_terraform::Host for NoHost {
    fn files(&self) -> &dyn Files {
        &self.0
    }
}

/// Returns the functions that the open file can call.
pub(super) fn functions(request: &Request<'_>) -> &'static Functions {
    static OF_TERRAFORM: LazyLock<Arc<Functions>> = LazyLock::new(|| {
        strata_terraform::functions(Arc::new(NoHost(Memory::default())), ".", Arc::default())
    });
    static OF_PROJECTS: LazyLock<Functions> =
        LazyLock::new(strata_manifest::outline::all_functions);
    if request.kind == FileKind::Hcl && request.with_layers().is_some() {
        &OF_PROJECTS
    } else {
        &OF_TERRAFORM
    }
}

pub(crate) fn hover(request: &Request<'_>, offset: usize) -> Option<Hover> {
    let modules = Modules::new(request);
    if let Some((_, file)) = modules.own()
        && let Some(range) = file.calls.iter().find(|it| it.start <= offset && offset <= it.end)
    {
        let described = describe_function(request, file.text_of(range))?;
        return Some(Hover { range: range.clone(), language: "hcl", ..described });
    }
    let Subject { range, targets, members, .. } = modules.subject(offset)?;
    let members: Vec<_> = members.iter().map(String::as_str).collect();
    let described = targets.iter().find_map(|target| modules.describe(target, &members));
    // A CCM document has keys, and no module.
    let of_key = || {
        request.with_layers().filter(|_| targets.is_empty() && members.is_empty())?;
        let shown = request.disclosure().values_of_key(request.text.get(range.clone())?);
        Some(Hover { values: values::lines(request, &shown, "(not found)"), ..Hover::default() })
    };
    Some(Hover { language: "hcl", range: range.clone(), ..described.or_else(of_key)? })
}

fn describe_function(request: &Request<'_>, name: &str) -> Option<Hover> {
    let function = functions(request).get(name.trim_start_matches("core::").into())?;
    let mut paragraphs = vec![function.description().to_owned()];
    for parameter in function.parameters().filter(|it| !it.description.is_empty()) {
        paragraphs.push(format!("`{}`: {}", parameter.name, parameter.description));
    }
    let documentation = paragraphs.join("\n\n");
    Some(Hover { declaration: function.signature(name), documentation, ..Hover::default() })
}

impl Modules<'_> {
    fn describe(&self, Target { directory, address }: &Target, members: &[&str]) -> Option<Hover> {
        let module = self.load(directory);
        let (file, declaration) = module.declaration(address)?;
        let code_of = |name| declaration.value_of(name).map(|range| file.text_of(range));
        let description = file.string_of(declaration, "description");
        let disclosure = self.request.disclosure();

        let mut text = address.clone();
        let (documentation, values) = match address.split_once('.')? {
            ("var", name) => {
                let written = HclVariable {
                    directory,
                    file: &file.path,
                    name,
                    ty: code_of("type"),
                    default: code_of("default"),
                    description,
                };
                let shown = disclosure.hcl_variable(written, members);
                if let ShownValues::Rows(ShownRows { member: Some(member), .. }) = &shown.values {
                    text = format!("var.{member}");
                } else {
                    if let Some(ty) = &shown.ty {
                        text.extend([": ", ty]);
                    }
                    if let Some(default) = &shown.default {
                        text.extend([" = ", default]);
                    }
                }
                (shown.documentation, shown.values)
            }
            ("local", name) => {
                let values = disclosure.hcl_local(directory, name);
                if let Some(code) = disclosure.hcl_code(name, code_of(name)?, &values) {
                    text.extend([" = ", code]);
                }
                (String::new(), values)
            }
            _ => (shown_description(description), ShownValues::None),
        };
        Some(Hover {
            declaration: excerpt(&text),
            documentation: documentation.trim().to_owned(),
            values: values::lines(self.request, &values, "(not set)"),
            ..Hover::default()
        })
    }
}
