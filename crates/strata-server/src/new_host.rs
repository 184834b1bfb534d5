//! Hosts that do not exist yet.
//!
//! Such a host has its description as its name, as in `web9.example.com like:web1 site=fra`. So every address that
//! names a host can name a new one, and the server keeps no state for it. Likewise, `web1@staging` is that host
//! as it would be in the environment `staging`.

use std::borrow::Cow;
use std::net::Ipv6Addr;
use std::sync::Arc;

use strata_hiera::Facts;
use strata_merge::{Lists, NoLog, Strategy};
use strata_repository::hosts::new_host::{NewHost, in_environment};
use strata_site::model::hosts::short_name;
use strata_site::{HostId, host_label};
use strata_value::{Key, Value};

use crate::problem::Problem;
use crate::sites::Edition;
use crate::snapshot::Snapshot;
use crate::{Address, Checkout, Route, lock};

const LIKE: &str = "like:";
/// Spaces separate the words of a description, so this one stands for those in a model such as `any host`.
const FIXED_SPACE: &str = "\u{a0}";
/// The length of a new host's description. A longer one is an error.
const MAX_BYTES: usize = 500;
/// Tells a new host that has only a name from a misspelled one.
const NEW: &str = "(new)";

/// Returns the name that the form describes, unless it is empty.
pub(crate) fn name_in_form(site: &Snapshot, address: &Address) -> Option<String> {
    let model = address.get("model").map(like);
    let words: Vec<_> = [address.get("name"), model.as_deref(), address.get("facts")]
        .into_iter()
        .flatten()
        .collect();
    let name = words.join(" ");
    if is_description(&name) || site.find_host(&name).is_some() {
        return Some(name);
    }
    (!name.is_empty()).then(|| format!("{name} {NEW}"))
}

fn like(model: &str) -> String {
    format!("{LIKE}{}", host_label(model).replace(' ', FIXED_SPACE))
}

/// Turns the address of a catalog with `facts` into that of a new host, which has them besides the old one's.
pub(crate) fn with_added_facts(site: &Snapshot, address: &Address) -> Address {
    let (Route::Catalog(name), Some(facts)) = (&address.route, address.get("facts")) else {
        return address.clone();
    };
    let (name, environment) =
        moved(site, name).map_or((name.as_str(), None), |(name, to)| (name, Some(to)));
    let mut description = match site.meant_host(name).map(|host| host_label(site.name(host))) {
        // With its name, it keeps its node definition and its own data.
        Some(own) if plain(own).is_ok() => format!("{own} {} {facts}", like(own)),
        Some(own) => format!("{} {facts}", like(own)),
        None if is_description(name) => format!("{name} {facts}"),
        None => return address.clone(),
    };
    if let Some(environment) = environment {
        description.extend(["@", environment]);
    }
    address.carry(Route::Catalog(description), &["q", "page", "limit"])
}

/// Whether a name describes a new host.
pub(crate) fn is_description(name: &str) -> bool {
    name.contains('=') || name.contains(LIKE) || name.ends_with(NEW)
}

/// Adds the new host that an address names, if there is one.
pub(crate) fn edition_for<'e>(
    edition: &'e Edition,
    address: &Address,
) -> Result<Cow<'e, Edition>, Problem> {
    let site = &edition.site;
    let is_new = |name: &&str| {
        site.find_host(name).is_none() && (is_description(name) || moved(site, name).is_some())
    };
    let name = match &address.route {
        Route::NewHost => name_in_form(site, address).filter(|name| site.find_host(name).is_none()),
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
        let mut snapshot = Snapshot::new(checkout_with(site, &name)?, site.history.clone())?;
        snapshot.new_host = snapshot.find_host(&name);
        let snapshot = Arc::new(snapshot);
        *lock(&site.with_new_host) = Some(Arc::clone(&snapshot));
        snapshot
    };
    Ok(Cow::Owned(edition.with_snapshot(snapshot)))
}

fn checkout_with(site: &Snapshot, name: &str) -> Result<Checkout, Problem> {
    let Some((host, environment)) = moved(site, name) else {
        return Ok(site.checkout.with_new_host(&parse(name)?, name)?);
    };
    let facts = if let Some(host) = site.meant_host(host) {
        site.fleet.hosts()[host as usize].clone()
    } else {
        let with_host = site.checkout.with_new_host(&parse(host)?, host)?;
        with_host.hosts.last().cloned().unwrap_or_default()
    };
    Ok(site.checkout.with_host(in_environment(&facts, environment).with_name(name))?)
}

/// Splits `web1@staging`, if the site has that environment and that host, or if the host is a new one.
fn moved<'n>(site: &Snapshot, name: &'n str) -> Option<(&'n str, &'n str)> {
    let (host, environment) = name.rsplit_once('@')?;
    let is_host = site.meant_host(host).is_some() || is_description(host);
    let has_tree = site.checkout.environments.iter().any(|it| it == environment);
    (is_host && has_tree).then_some((host, environment))
}

/// Returns the name that a host has in an environment.
pub(crate) fn name_in(site: &Snapshot, host: HostId, environment: &str) -> String {
    let name = host_label(site.name(host));
    let own = moved(site, name).map_or(name, |(own, _)| own);
    match site.meant_host(own) {
        Some(host) if site.environment(host) == environment => own.to_owned(),
        _ => format!("{own}@{environment}"),
    }
}

pub(crate) fn parse(description: &str) -> Result<NewHost, Problem> {
    if description.len() > MAX_BYTES {
        return Err(Problem::invalid(
            format!("the description has more than {MAX_BYTES} bytes"),
            "give fewer facts",
        ));
    }
    let mut new = NewHost::default();
    for word in &terms_of(description) {
        if let Some(model) = word.strip_prefix(LIKE) {
            new.like = Some(model.replace(FIXED_SPACE, " "));
        } else if let Some((name, value)) = word.split_once('=') {
            let name = short_name(name);
            let value = value.trim_matches(['"', '\'']);
            for member in value.split([',', ' ']) {
                plain(member)?;
            }
            // A name stays in memory permanently, and one that no file has changes nothing.
            if name.split('.').any(|part| Key::known(part).is_none()) {
                return Err(Problem::invalid(
                    format!("the site does not use the fact `{name}`"),
                    "check its spelling",
                ));
            }
            let fact = Value::map(Facts::from([(name, value)]).values);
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

/// Splits a description. A word after a fact belongs to its value, as in `memory=32 GiB`.
fn terms_of(description: &str) -> Vec<String> {
    let mut terms: Vec<String> = Vec::new();
    for word in description.split_ascii_whitespace().filter(|word| *word != NEW).flat_map(facts_in)
    {
        match terms.last_mut() {
            Some(fact)
                if fact.contains('=') && !fact.starts_with(LIKE) && !is_description(word) =>
            {
                fact.extend([" ", word]);
            }
            _ => terms.push(word.to_owned()),
        }
    }
    terms
}

/// Splits `role=db,services=a,b` before each further name, because the label of a sample has such commas.
fn facts_in(word: &str) -> Vec<&str> {
    let mut facts = Vec::new();
    let mut start = 0;
    for (at, _) in word.match_indices(',') {
        let next = word[at + 1..].split(',').next().unwrap_or_default();
        if next.contains('=') && !word.starts_with(LIKE) {
            facts.push(&word[start..at]);
            start = at + 1;
        }
    }
    facts.push(word[start..].trim_end_matches(','));
    facts
}

/// Facts become parts of paths, and a visitor must not choose a file outside the data.
pub(crate) fn plain(text: &str) -> Result<&str, Problem> {
    let is_plain = |c: char| c.is_alphanumeric() || "._-+@/".contains(c);
    let is_word = text.starts_with(char::is_alphanumeric)
        && text.chars().all(is_plain)
        && !text.contains("..");
    // Any other colon could name a drive.
    let (address, length) = text.split_once('/').unwrap_or((text, "0"));
    if is_word || address.parse::<Ipv6Addr>().is_ok() && length.parse::<u8>().is_ok() {
        return Ok(text);
    }
    Err(Problem::invalid(
        format!("`{text}` is not a plain word"),
        "use letters, digits, `.`, `_`, `-` and `/`, or an IP address",
    ))
}
