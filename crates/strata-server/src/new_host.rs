//! Hosts that do not exist yet.
//!
//! Such a host has its description as its name, as in `web9.example.com like:web1 site=fra`. So every address that
//! names a host can name a new one, and the server keeps no state for it.

use std::borrow::Cow;
use std::sync::Arc;

use strata_hiera::Facts;
use strata_merge::{Lists, NoLog, Strategy};
use strata_value::{Key, Value};
use strata_workspace::NewHost;

use crate::live::Edition;
use crate::problem::Problem;
use crate::snapshot::Snapshot;
use crate::{Address, Route, lock};

const LIKE: &str = "like:";
const MAX_BYTES: usize = 500;

/// Returns the name that the form describes, unless it is empty.
pub(crate) fn name_in_form(address: &Address) -> Option<String> {
    let model = address.get("model").map(|it| format!("{LIKE}{}", strata_site::samples::label(it)));
    let words: Vec<_> = [address.get("name"), model.as_deref(), address.get("facts")]
        .into_iter()
        .flatten()
        .collect();
    (!words.is_empty()).then(|| words.join(" "))
}

/// Adds the new host that an address names, if there is one.
pub(crate) fn edition_for<'e>(
    edition: &'e Edition,
    address: &Address,
) -> Result<Cow<'e, Edition>, Problem> {
    let site = &edition.site;
    let is_new =
        |name: &&str| site.find_host(name).is_none() && (name.contains('=') || name.contains(LIKE));
    let name = match &address.route {
        Route::NewHost => name_in_form(address).filter(|name| site.find_host(name).is_none()),
        Route::Host(name) | Route::Key(name, _) | Route::Catalog(name) => {
            Some(name.as_str()).filter(is_new).map(str::to_owned)
        }
        _ => ["a", "b", "like", "host"]
            .iter()
            .filter_map(|it| address.get(it))
            .find(is_new)
            .map(str::to_owned),
    };
    let Some(name) = name else { return Ok(Cow::Borrowed(edition)) };
    let known = lock(&site.with_new_host).clone().filter(|it| it.find_host(&name).is_some());
    let snapshot = if let Some(known) = known {
        known
    } else {
        let checkout = site.checkout.with_new_host(&parse(&name)?, &name)?;
        let snapshot = Arc::new(Snapshot::new(checkout, site.history.clone())?);
        *lock(&site.with_new_host) = Some(Arc::clone(&snapshot));
        snapshot
    };
    let mut edition = edition.clone();
    edition.site = snapshot;
    Ok(Cow::Owned(edition))
}

fn parse(description: &str) -> Result<NewHost, Problem> {
    if description.len() > MAX_BYTES {
        return Err(Problem::invalid(
            format!("the description has more than {MAX_BYTES} bytes"),
            "give fewer facts",
        ));
    }
    let mut new = NewHost::default();
    for word in description.split_whitespace() {
        if let Some(model) = word.strip_prefix(LIKE) {
            new.like = Some(model.to_owned());
        } else if let Some((name, value)) = word.split_once('=') {
            // A name stays in memory permanently, and one that no file has changes nothing.
            if name.split('.').any(|part| Key::known(part).is_none()) {
                return Err(Problem::invalid(
                    format!("the site does not use the fact `{name}`"),
                    "check its spelling",
                ));
            }
            let fact = Value::map(Facts::from([(name, plain(value)?)]).values);
            let merged = strata_merge::merge(
                &Strategy::Overlay(Lists::Replace),
                &[Value::map(new.facts.clone()), fact],
                &mut NoLog,
            );
            let Ok(Some(merged)) = merged else {
                return Err(Problem::invalid(format!("`{name}` has too many dots"), "use fewer"));
            };
            new.facts = merged.as_map().cloned().unwrap_or_default();
        } else if new.name.replace(plain(word)?.to_owned()).is_some() {
            return Err(Problem::invalid(
                format!("`{word}` is not a fact"),
                "write a name and a value, such as `role=web`",
            ));
        }
    }
    Ok(new)
}

/// Facts become parts of paths, and a visitor must not choose a file outside the data.
fn plain(text: &str) -> Result<&str, Problem> {
    let is_plain = |c: char| c.is_alphanumeric() || "._-+@/".contains(c);
    if text.starts_with(char::is_alphanumeric) && text.chars().all(is_plain) && !text.contains("..")
    {
        return Ok(text);
    }
    Err(Problem::invalid(
        format!("`{text}` is not a plain word"),
        "use letters, digits, `.`, `_`, `-` and `/`",
    ))
}
