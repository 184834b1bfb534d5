//! Asks a web address that is not an archive for the real source of a module (Terraform, "Module Sources", "HTTP URLs").

use strata_terraform::RemoteSource;

use super::Servers;
use super::web::{self, Credentials};
use crate::{Result, failure};

pub(super) fn source_at(url: &str, servers: &Servers) -> Result<RemoteSource> {
    let separator = if url.contains('?') { '&' } else { '?' };
    let answer =
        web::get(&format!("{url}{separator}terraform-get=1"), Credentials::Login, servers)?;
    let in_header = answer.location.filter(|location| !location.is_empty());
    let Some(source) = in_header.or_else(|| in_meta_tag(&String::from_utf8_lossy(&answer.body)))
    else {
        let message = format!("`{}` does not name the source of a module", web::shown(url));
        return Err(failure(message, "if it is an archive, add its format, as in `?archive=zip`"));
    };
    Ok(RemoteSource::new(&web::resolved_source(&answer.url, &source), ""))
}

/// Finds `<meta name="terraform-get" content="…">` in the head of a page.
fn in_meta_tag(page: &str) -> Option<String> {
    for tag in page.split('<') {
        let tag = tag.split('>').next().unwrap_or(tag);
        let (name, attributes) = tag.split_once(char::is_whitespace).unwrap_or((tag, ""));
        match &*name.to_ascii_lowercase() {
            "body" | "/head" => break,
            "meta" if attribute(attributes, "name") == Some("terraform-get") => {
                return attribute(attributes, "content").map(|source| source.replace("&amp;", "&"));
            }
            _ => {}
        }
    }
    None
}

fn attribute<'a>(mut attributes: &'a str, wanted: &str) -> Option<&'a str> {
    loop {
        let (before, after) = attributes.split_once('=')?;
        let after = after.trim_start();
        let (value, rest) = match after.chars().next()? {
            quote @ ('"' | '\'') => after[1..].split_once(quote)?,
            _ => after.split_once(char::is_whitespace).unwrap_or((after, "")),
        };
        if before.split_whitespace().last().is_some_and(|name| name.eq_ignore_ascii_case(wanted)) {
            return Some(value);
        }
        attributes = rest;
    }
}
