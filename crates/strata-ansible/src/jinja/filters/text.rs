//! The filters for strings and paths.

use std::fmt::Write;

use base64ct::{Base64, Encoding};
use sha2::Digest;
use strata_value::Value;

use crate::jinja::arguments::Arguments;
use crate::jinja::python::{self, string};
use crate::jinja::{format, limits, methods};

pub(super) fn apply(name: &str, subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let text = python::text(subject)?;
    match name {
        "lower" | "upper" | "capitalize" => methods::of_string(name, &text, arguments),
        "split" => methods::of_string(name, subject.as_str()?, arguments),
        "trim" => methods::strip("strip", &text, arguments.bind(["chars"])?[0]),
        "replace" => {
            let [old, new, count] = arguments.bind(["old", "new", "count"])?;
            methods::replace(
                &text,
                &python::text(old.0?)?,
                &python::text(new.0?)?,
                count.unless_null().int_or(-1)?,
            )
        }
        "format" if arguments.named.is_empty() => {
            format::percent(&text, &Value::tuple(arguments.positional.to_vec()))
        }
        "indent" => indent(subject.as_str()?, arguments),
        "comment" => comment(subject.as_str()?, arguments),
        "hash" => hash(arguments.bind(["hashtype"])?[0].text_or("sha1")?, &text),
        _ if !arguments.is_empty() => None,
        "string" => Some(string(&text)),
        "title" => methods::capitalized(&text, |c| python::is_space(c) || "-({[<".contains(c)),
        "md5" | "sha1" => hash(name, subject.as_str()?),
        "checksum" => hash("sha1", subject.as_str()?),
        "b64encode" => Some(Value::string(Base64::encode_string(text.as_bytes()))),
        "b64decode" => Some(string(str::from_utf8(&Base64::decode_vec(&text).ok()?).ok()?)),
        "quote" => Some(quote(if subject.is_null() { "" } else { &text })),
        "urlencode" if python::is_scalar(subject) => url_encode(&text),
        "regex_escape" => {
            let mut escaped = String::new();
            for c in text.chars() {
                if "()[]{}?*+-|^$\\.&~# \t\n\r\x0b\x0c".contains(c) {
                    escaped.push('\\');
                }
                escaped.push(c);
            }
            Some(Value::string(escaped))
        }
        "basename" => subject.as_str()?.rsplit('/').next().map(string),
        "dirname" => {
            let head = subject.as_str()?.trim_end_matches(|c| c != '/');
            let trimmed = head.trim_end_matches('/');
            Some(string(if trimmed.is_empty() { head } else { trimmed }))
        }
        "splitext" => {
            let path = subject.as_str()?;
            let stem = path.rsplit('/').next()?.trim_start_matches('.');
            let (root, extension) =
                path.split_at(path.len() - stem.rfind('.').map_or(0, |dot| stem.len() - dot));
            Some(Value::tuple(vec![string(root), string(extension)]))
        }
        "path_join" if subject.as_str().is_some() => Some(subject.clone()),
        "path_join" => path_join(python::sequence(subject).filter(|parts| !parts.is_empty())?),
        _ => None,
    }
}

fn indent(text: &str, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [width, first, blank] = arguments.bind(["width", "first", "blank"])?;
    let indentation = match width.text() {
        Some(indentation) => indentation.to_owned(),
        None => " ".repeat(u8::try_from(width.int_or(4)?).ok()?.into()),
    };
    let indents_first = first.flag_or(false)?;
    let indents_blank = blank.flag_or(false)?;
    let mut out = String::new();
    for (index, line) in methods::lines(&format!("{text}\n"))?.enumerate() {
        out.push_str(if index == 0 { "" } else { "\n" });
        if if index == 0 { indents_first } else { indents_blank || !line.is_empty() } {
            out.push_str(&indentation);
        }
        out.push_str(line);
        limits::fits(out.len(), 1)?;
    }
    Some(Value::string(out))
}

fn comment(text: &str, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [style, decoration] =
        arguments.bind(["style", "decoration"]).filter(|_| arguments.positional.len() <= 1)?;
    let (opening, usual, closing) = match style.text_or("plain")? {
        "plain" => ("", "# ", ""),
        "erlang" => ("", "% ", ""),
        "c" => ("", "// ", ""),
        "cblock" => ("/*\n", " * ", "\n */"),
        "xml" => ("<!--\n", " - ", "\n-->"),
        _ => return None,
    };
    let prefix = decoration.text_or(usual)?;
    let border =
        Some(prefix.trim_end_matches(python::is_space)).filter(|border| !border.is_empty())?;
    limits::fits(text.matches('\n').count(), prefix.len())?;
    let lines = format!("{prefix}{}", text.replace('\n', &format!("\n{prefix}")));
    let lines = lines.replace(&format!("{prefix}\n"), &format!("{border}\n"));
    Some(Value::string(format!("{opening}{border}\n{lines}\n{border}{closing}")))
}

fn hash(algorithm: &str, text: &str) -> Option<Value> {
    let digest = match algorithm {
        "md5" => md5::Md5::digest(text).to_vec(),
        "sha1" => sha1::Sha1::digest(text).to_vec(),
        "sha256" => sha2::Sha256::digest(text).to_vec(),
        "sha512" => sha2::Sha512::digest(text).to_vec(),
        _ => return None,
    };
    Some(Value::string(hex::encode(digest)))
}

fn quote(text: &str) -> Value {
    if !text.is_empty()
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "_@%+=:,./-".contains(c))
    {
        return string(text);
    }
    Value::string(format!("'{}'", text.replace('\'', r#"'"'"'"#)))
}

fn url_encode(text: &str) -> Option<Value> {
    let mut out = String::new();
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"_.-~/".contains(&byte) {
            out.push(byte.into());
        } else {
            write!(out, "%{byte:02X}").ok()?;
        }
    }
    Some(Value::string(out))
}

fn path_join(parts: &[Value]) -> Option<Value> {
    let mut path = String::new();
    for part in parts {
        let part = part.as_str()?;
        if part.starts_with('/') {
            path.clear();
        } else if !path.is_empty() && !path.ends_with('/') {
            path.push('/');
        }
        path.push_str(part);
    }
    Some(Value::string(path))
}
