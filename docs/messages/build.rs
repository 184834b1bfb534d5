//! Turns each family that README.md lists into a constant of pages.
//!
//! A page is a `## CODE` heading, a title paragraph and the text. Fenced examples may follow, after
//! the lines `Wrong:` and `Right:`, or a single one after `Example:`.

#![expect(clippy::disallowed_methods, reason = "this runs at build time")]

use std::error::Error;
use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    let index = fs::read_to_string("README.md")?;
    let families = index.lines().filter_map(|line| line.split_once("](")?.1.strip_suffix(".md)"));
    let (mut rust, mut names) = (String::new(), Vec::new());
    for family in families {
        let markdown = fs::read_to_string(format!("{family}.md"))?.replace("\r\n", "\n");
        let pages: Option<String> = markdown.split("\n## ").skip(1).map(page).collect();
        let pages = pages.ok_or(format!("a page in {family}.md lacks its title or text"))?;
        let name = family.to_uppercase().replace('-', "_");
        writeln!(rust, "/// The pages of `docs/messages/{family}.md`.")?;
        writeln!(rust, "pub const {name}: &[Page] = &[{pages}];")?;
        names.push(name);
    }
    writeln!(rust, "const FAMILIES: &[&[Page]] = &[{}];", names.join(", "))?;
    Ok(fs::write(Path::new(&env::var("OUT_DIR")?).join("families.rs"), rust)?)
}

fn page(markdown: &str) -> Option<String> {
    let (code, rest) = markdown.split_once("\n\n")?;
    let (title, rest) = rest.split_once("\n\n")?;
    let (rest, right) = split_example(rest, "Right");
    let (text, wrong) = split_example(rest, if right.is_empty() { "Example" } else { "Wrong" });
    let text = text.trim_end();
    Some(format!(
        "Page {{ code: {code:?}, title: {title:?}, text: {text:?}, wrong: {wrong:?}, right: {right:?} }},\n"
    ))
}

/// Returns the text before the example with this label, and the example.
fn split_example<'t>(text: &'t str, label: &str) -> (&'t str, &'t str) {
    let (before, example) = text.split_once(&format!("\n{label}:\n\n```\n")).unwrap_or((text, ""));
    (before, example.split("```").next().unwrap_or_default())
}
