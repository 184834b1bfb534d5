//! Runs snippets of Ruby, for comparisons with the real one.
//!
//! Each line of the input is a JSON string with code. Each line of the output is `["value", inspected]`,
//! `["error", class, message]`, `["syntax", message]`, `["opaque", construct]` or `["limit", name]`.
//! The message of an error is null if code cannot read it.
#![expect(clippy::print_stdout, clippy::disallowed_methods, reason = "it is a program")]

mod outcome;

use outcome::outcome;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    for line in std::io::stdin().lines() {
        println!("{}", outcome(&serde_json::from_str::<String>(&line?)?));
    }
    Ok(())
}
