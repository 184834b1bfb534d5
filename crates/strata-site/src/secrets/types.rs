//! Takes the values out of a Puppet type that an editor shows, since one of them may be a secret.

/// Turns `Variant[Enum['a', 'b'], Boolean]` into `Variant[Enum[…], Boolean]`, and does the same for `Pattern`.
pub fn without_values(ty: &str) -> String {
    let mut shown = String::new();
    let mut characters = ty.chars();
    while let Some(character) = characters.next() {
        shown.push(character);
        if shown.ends_with("Enum[") || shown.ends_with("Pattern[") {
            skip_members(&mut characters);
            shown.push_str("…]");
        }
    }
    shown
}

/// Goes past the closing bracket. One in a string, a regex or a comment does not count.
fn skip_members(characters: &mut impl Iterator<Item = char>) {
    let mut depth = 1;
    while depth > 0 {
        match characters.next() {
            Some('[') => depth += 1,
            Some(']') => depth -= 1,
            Some('#') => skip_past('\n', characters),
            Some(quote @ ('\'' | '"' | '/')) => skip_past(quote, characters),
            Some(_) => {}
            None => return,
        }
    }
}

fn skip_past(end: char, characters: &mut impl Iterator<Item = char>) {
    while let Some(character) = characters.next() {
        if character == end {
            return;
        }
        if character == '\\' {
            characters.next();
        }
    }
}
