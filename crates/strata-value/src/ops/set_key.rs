//! The order of the collections in a set.
//!
//! HCL leaves it open, but `for` and `tolist` show it, so results would differ from Terraform's. go-cty
//! compares the bytes that it hashes, which puts `[10]` before `[2]`.

use std::fmt::Write as _;

use crate::{Kind, Value};

/// Returns the text that go-cty sorts a collection by. It is empty for any other value.
pub(super) fn sort_key(value: &Value) -> String {
    let mut key = String::new();
    if value.depth() > 0 {
        write(value, 0, &mut key);
    }
    key
}

fn write(value: &Value, depth: u32, key: &mut String) {
    let mut each = |[open, close]: [char; 2],
                    parts: &mut dyn Iterator<Item = (Option<Value>, &Value)>| {
        key.push(open);
        for (name, part) in parts.filter(|_| depth < Value::MAX_DEPTH) {
            if let Some(name) = name {
                write(&name, depth + 1, key);
                key.push(':');
            }
            write(part, depth + 1, key);
            key.push(';');
        }
        key.push(close);
    };
    match value.content() {
        Kind::List(all) | Kind::Set(all) => each(['[', ']'], &mut all.iter().map(|it| (None, it))),
        Kind::Tuple(all) => each(['<', '>'], &mut all.iter().map(|it| (None, it))),
        Kind::Object(map) => {
            each(['<', '>'], &mut map.sorted().into_iter().map(|it| (None, &it.value)));
        }
        Kind::Map(map) => each(
            ['{', '}'],
            &mut map.sorted().into_iter().map(|it| (Some(it.key.to_value()), &it.value)),
        ),
        Kind::String(text) => {
            key.push('"');
            for c in text.chars() {
                match c {
                    '"' | '\\' | '\n' | '\r' | '\t' => key.extend(c.escape_default()),
                    _ if c.is_control() => _ = write!(key, "\\x{:02x}", u32::from(c)),
                    _ => key.push(c),
                }
            }
            key.push('"');
        }
        Kind::Bool(truth) => key.push(if truth { 'T' } else { 'F' }),
        Kind::Null => key.push('~'),
        _ => match value.number_text().and_then(|text| text.parse().ok()) {
            Some(number) => key.push_str(&ten_digits(number)),
            None => key.push('?'),
        },
    }
}

/// Go's `%.10g`.
fn ten_digits(number: f64) -> String {
    let rounded = format!("{number:.9e}");
    match rounded
        .split_once('e')
        .and_then(|(digits, exponent)| Some((digits, exponent.parse::<i32>().ok()?)))
    {
        Some((digits, exponent)) if !(-4..10).contains(&exponent) => {
            format!("{}e{exponent:+03}", digits.trim_end_matches('0').trim_end_matches('.'))
        }
        _ => rounded.parse::<f64>().unwrap_or(number).to_string(),
    }
}

#[cfg(test)]
mod tests {
    use crate::{Value, json};

    #[test]
    fn collections_sort_as_in_terraform() {
        for sorted in
            ["[[10],[1],[1e10],[2.5],[2],[null]]", r#"[{"a":"x y"},{"a":"x"},{"a":"x-y"}]"#]
        {
            let sorted = json::parse(sorted).expect("JSON");
            let reversed = sorted.as_seq().expect("a list").iter().rev().cloned().collect();
            assert_eq!(
                Value::set_of(reversed, None).as_seq().map(|it| it.to_vec()),
                sorted.as_seq().map(|it| it.to_vec())
            );
        }
    }
}
