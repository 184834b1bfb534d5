//! Literals that a data type does not take as arguments. Puppet refuses them when it evaluates the type.

use crate::Language;
use crate::tree::{Kind, nodes};

/// Describes the first wrong argument in a text such as `Optional[Array[string]]`.
pub(crate) fn wrong_type_argument(text: &str) -> Option<String> {
    let root = crate::parse(text, Language::Manifest).ok()?;
    for access in root.descendants().filter(|it| it.kind == Kind::Access) {
        let Some(name) = access.type_name() else { continue };
        let arguments = nodes::Access(access).keys();
        for (at, argument) in arguments.iter().enumerate() {
            let found = match (argument.kind, name) {
                (
                    Kind::String | Kind::Name | Kind::Word,
                    "Array" | "Boolean" | "Float" | "Hash" | "Integer" | "String" | "Type"
                    | "Variant",
                ) => "a string",
                (
                    Kind::Number,
                    "Enum" | "NotUndef" | "Optional" | "Pattern" | "Regexp" | "Variant",
                ) => "a number",
                (Kind::Number, "Array") if arguments.len() == 1 => "a number",
                (Kind::Number, "Hash") if at == 1 && arguments[0].kind == Kind::Type => "a number",
                (Kind::Boolean, "Enum") if at + 1 < arguments.len() => "a Boolean",
                (Kind::Type, "Enum") => "a type",
                (Kind::Type, "Array") if at == 1 && argument.name() == "String" => "this type",
                _ => continue,
            };
            return Some(format!("`{name}` cannot take {found} as argument {}", at + 1));
        }
    }
    None
}
