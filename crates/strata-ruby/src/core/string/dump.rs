//! Strings as literals and as symbols.

use strata_ruby_text::{dump, inspect_binary, inspect_broken};

use crate::{Call, Encoding, Method, Result, Text, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("inspect dump", 0..=0, quote),
    method("undump", 0..=0, |vm, call| {
        let text = vm.text(call.this)?;
        vm.spend(text.size() / 8)?;
        Ok(vm.string(undump(&text).ok_or_else(|| vm.unsupported("`undump` of this string"))?))
    }),
    method("to_sym intern", 0..=0, |vm, call| {
        let name = vm.str(call.this)?;
        // A symbol outlives the run.
        vm.spend(8 + name.len() / 2)?;
        Ok(Value::symbol(&name))
    }),
];

fn quote(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.text(call.this)?;
    vm.spend(text.size() / 4)?;
    let mut out = String::new();
    match text.encoding() {
        Encoding::Binary => inspect_binary(text.bytes(), &mut out),
        Encoding::Utf8 if call.word() == "dump" => dump(text.bytes(), &mut out),
        Encoding::Utf8 => inspect_broken(text.bytes(), &mut out),
    }
    vm.check_bytes(out.len())?;
    Ok(vm.string(out))
}

/// Reads only what `dump` writes.
fn undump(text: &Text) -> Option<Text> {
    let mut rest = text.valid()?.strip_circumfix('"', '"')?;
    if !text.is_ascii()
        || rest.contains(r"\u") && (rest.contains(r"\x") || text.encoding() == Encoding::Binary)
    {
        return None;
    }
    let hexadecimal = |digits: &str| {
        u32::from_str_radix(digits, 16)
            .ok()
            .filter(|_| digits.len() <= 6 && !digits.starts_with('+'))
    };
    let mut bytes = Vec::new();
    while let Some(at) = rest.find(['\\', '"', '\0']) {
        bytes.extend(rest[..at].bytes());
        let (letter, digits);
        (letter, rest) = rest[at..].strip_prefix('\\')?.split_at_checked(1)?;
        match letter {
            "x" => {
                (digits, rest) = rest.split_at_checked(2)?;
                bytes.push(hexadecimal(digits)? as u8);
            }
            "u" => {
                (digits, rest) = match rest.strip_prefix('{') {
                    Some(inner) => inner.split_once('}')?,
                    None => rest.split_at_checked(4)?,
                };
                bytes.extend(char::from_u32(hexadecimal(digits)?)?.to_string().bytes());
            }
            _ => bytes.push(b"\\\"#\n\r\t\x0c\x0b\x08\x07\x1b"["\\\"#nrtfvbae".find(letter)?]),
        }
    }
    bytes.extend(rest.bytes());
    Some(text.with_bytes(bytes))
}
