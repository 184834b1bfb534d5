//! Errors whose messages are likely to quote a secret.

use super::tree::{sops, vault};

/// Files that cause an error when added to the project or substituted for its own.
pub(super) struct ErrorCase {
    pub(super) name: &'static str,
    pub(super) files: fn(&[String]) -> Vec<(&'static str, String)>,
}

/// An error in an extra configuration file.
macro_rules! configured {
    ($name:literal, $text:literal) => {
        ErrorCase { name: $name, files: |_| vec![("more.hcl", $text.to_owned())] }
    };
}

/// An error in a layer.
macro_rules! layer {
    ($name:literal, $text:literal, $($secret:literal),*) => {
        ErrorCase {
            name: $name,
            files: |s| vec![("data/roles/web.yaml", format!($text, $(s[$secret]),*))],
        }
    };
}

/// An error in the output of `sops`.
macro_rules! decrypted {
    ($name:literal, $text:literal, $($secret:literal),*) => {
        ErrorCase {
            name: $name,
            files: |s| vec![("bin/sops", sops(&format!($text, $(s[$secret]),*), s, 0))],
        }
    };
}

pub(super) const ERRORS: &[ErrorCase] = &[
    layer!("a list instead of a string", "token: [{}]\n", 0),
    layer!("a string instead of an object", "login: {}\n", 1),
    layer!("an attribute of the wrong type", "login: {{password: [{}]}}\n", 2),
    layer!("an undeclared attribute", "login: {{{}: 1}}\n", 3),
    layer!("a map element of the wrong type", "login: {{notes: {{{}: [{}]}}}}\n", 3, 4),
    layer!("an unclosed YAML string", "token: \"{}\n", 0),
    layer!("text after a quoted YAML string", "token: \"{}\" {}\n", 0, 1),
    layer!("YAML with a tag", "token: !mine {}\n", 0),
    layer!("a duplicate key", "token: {}\ntoken: {}\n", 0, 1),
    layer!("a second document", "token: {}\n---\ntoken: {}\n", 0, 1),
    ErrorCase {
        name: "a vars file with the wrong type",
        files: |s| vec![("vars.yaml", format!("late: {{{}: {}}}\n", s[9], s[10]))],
    },
    ErrorCase {
        name: "a truncated vars file",
        files: |s| vec![("vars.yaml", format!("late: [{}\n", s[10]))],
    },
    decrypted!("invalid decrypted JSON", "{{\"vault\": {}", 5),
    decrypted!("a decrypted string instead of an object", "{{\"vault\": \"{}\"}}", 5),
    decrypted!("an undeclared decrypted attribute", "{{\"vault\": {{\"{}\": 1}}}}", 8),
    decrypted!(
        "a decrypted attribute of the wrong type",
        "{{\"vault\": {{\"key\": [\"{}\"], \"pins\": []}}}}",
        5
    ),
    decrypted!(
        "a duplicate decrypted key",
        "{{\"vault\": {{\"key\": \"{}\", \"pins\": [], \"extra\": {{\"{}\": \"{}\", \"{}\": \"\"}}}}}}",
        5,
        8,
        9,
        8
    ),
    decrypted!("text after the decrypted JSON", "{{}} {}", 5),
    ErrorCase { name: "sops fails", files: |s| vec![("bin/sops", sops(&vault(s), s, 1))] },
    ErrorCase {
        name: "a default of the wrong type",
        files: |s| {
            let text = "variable \"more\" {\n  type = string\n  sensitive = true\n  default = ";
            vec![("more.hcl", format!("{text}[\"{}\"]\n}}\n", s[0]))]
        },
    },
    ErrorCase {
        name: "a validation that quotes the value",
        files: |_| {
            let text = "variable \"token\" {\n  type = string\n  sensitive = true\n  validation {\n    condition = length(var.token) > 99\n    error_message = \"too short: ${var.token}\"\n  }\n}\n";
            let others = super::tree::VARIABLES;
            let (before, after) =
                others.split_once("variable \"token\" {").expect("`token` is declared");
            let (_, after) = after.split_once("}\n").expect("the block is closed");
            vec![("variables.hcl", format!("{before}{text}{after}"))]
        },
    },
    configured!("arithmetic on a string", "locals {\n  a = var.token + 1\n}\n"),
    configured!("a string that is not a number", "locals {\n  a = tonumber(var.token)\n}\n"),
    configured!("a string that is not JSON", "locals {\n  a = jsondecode(var.token)\n}\n"),
    configured!("a missing key", "locals {\n  a = { b = 1 }[var.token]\n}\n"),
    configured!("a missing key in a secret map", "locals {\n  a = var.login.notes[\"b\"]\n}\n"),
    configured!("a missing file", "locals {\n  a = file(var.token)\n}\n"),
    configured!("a missing asset", "locals {\n  a = asset(var.vault.key)\n}\n"),
    configured!("an invalid pattern", "locals {\n  a = regex(\"(${var.token}\", \"b\")\n}\n"),
    configured!("a pattern that does not match", "locals {\n  a = regex(\"^0$\", var.token)\n}\n"),
    configured!("an object in a template", "locals {\n  a = \"the ${var.login}\"\n}\n"),
    configured!("a condition that is not a bool", "locals {\n  a = var.token ? 1 : 2\n}\n"),
    configured!(
        "duplicate keys in a for expression",
        "locals {\n  a = { for pin in concat(var.vault.pins, var.vault.pins) : pin => 1 }\n}\n"
    ),
    configured!(
        "a map element that is not a number",
        "locals {\n  a = { for k, v in var.login.notes : k => tonumber(v) }\n}\n"
    ),
    configured!(
        "a list element that is not a number",
        "locals {\n  a = [for pin in var.vault.pins : pin + 1]\n}\n"
    ),
    configured!(
        "a list element that is not JSON",
        "locals {\n  a = [for pin in var.vault.pins : jsondecode(pin)]\n}\n"
    ),
    configured!(
        "a list element that is not a key",
        "locals {\n  a = [for pin in var.vault.pins : { b = 1 }[pin]]\n}\n"
    ),
    configured!(
        "a list element that is not a file",
        "locals {\n  a = [for pin in var.vault.pins : file(pin)]\n}\n"
    ),
    configured!(
        "a list element that is not a bool",
        "locals {\n  a = [for pin in var.vault.pins : 1 if pin]\n}\n"
    ),
    configured!("a missing attribute in a splat", "locals {\n  a = var.vault.pins[*].b\n}\n"),
    configured!(
        "a block for each secret",
        "resource \"file\" \"a\" {\n  dynamic \"line\" {\n    for_each = var.vault.pins\n    content {\n      text = line.value + 1\n    }\n  }\n}\n"
    ),
    configured!("an index out of range", "locals {\n  a = var.vault.pins[7]\n}\n"),
    configured!("an invalid date", "locals {\n  a = formatdate(\"YYYY\", var.token)\n}\n"),
    configured!("an invalid network", "locals {\n  a = cidrhost(var.token, 1)\n}\n"),
    configured!("invalid base64", "locals {\n  a = base64decode(\"*${var.token}\")\n}\n"),
    configured!("a format that fails", "locals {\n  a = format(\"%d\", var.token)\n}\n"),
    configured!(
        "for_each over a secret map",
        "resource \"file\" \"a\" {\n  for_each = var.login.notes\n}\n"
    ),
    configured!(
        "for_each over a set of secrets",
        "resource \"file\" \"a\" {\n  for_each = toset(var.vault.pins)\n}\n"
    ),
    configured!("a secret count", "resource \"file\" \"a\" {\n  count = var.token\n}\n"),
    configured!(
        "a secret gate",
        "resource \"file\" \"a\" {\n  control {\n    if = var.token == \"a\"\n  }\n}\n"
    ),
    configured!(
        "a secret gate of the wrong type",
        "resource \"file\" \"a\" {\n  control {\n    if = var.token\n  }\n}\n"
    ),
    configured!(
        "an output of the wrong type",
        "output \"a\" {\n  type  = number\n  value = var.token\n}\n"
    ),
    configured!(
        "an argument of the wrong type",
        "module \"a\" {\n  source = \"modules/agent\"\n  key    = var.vault.pins\n}\n"
    ),
    ErrorCase {
        name: "a template that fails",
        files: |_| {
            let call =
                "locals {\n  a = templatefile(\"a.tpl\", { x = var.token, l = var.vault })\n}\n";
            vec![("more.hcl", call.to_owned()), ("a.tpl", "${x + 1} ${l}\n".to_owned())]
        },
    },
];
