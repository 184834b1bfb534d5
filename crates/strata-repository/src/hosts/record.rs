//! Reads a *record*, one JSON object of a facts file, as a host. If possible, it does not build the facts.
//!
//! A *wrapper* is an object around the facts, such as `{"certname": "web1", "facts": {…60 KB…}}`. Only `strata-facts`
//! knows the forms of wrappers. So it gets this record with a stand-in for the largest member:
//! `{"certname": "web1", "facts": {"*":0}}`. If the result is a host with the one fact `*`, that member has the facts.

use strata_codec::json::outline::{Member, Members, Outline};
use strata_codec::yaml::Flavor;
use strata_diagnostics::SourceFile;
use strata_facts::{Host, Hosts, may_be_wrapper_key};
use strata_lookup::Facts;
use strata_value::Key;

use super::facts_of;
use super::on_demand::{Deferrer, Extent, SMALL_HOST};
use super::summary::{Summary, has_escaped_name};

/// The depth of the outline of a record: a wrapper, the facts, and the entries of each fact.
const LEVELS: u32 = 3;

const STAND_IN_NAME: &str = "*";
const STAND_IN_FACTS: &str = r#"{"*":0}"#;

/// Why an object gave no host.
pub(super) enum RecordError {
    /// The byte at this offset is not valid. If it is the length, the object is cut off.
    Syntax(usize),
    NotAHost,
}

/// Returns the host at the start of `bytes`, and its length. `offset` is the position of `bytes` in the file.
pub(super) fn read(
    bytes: &[u8],
    offset: u64,
    deferrer: &Deferrer,
) -> Result<(Facts, usize), RecordError> {
    let outline = Outline::of(bytes, LEVELS).map_err(RecordError::Syntax)?;
    let length = outline.end();
    let text = str::from_utf8(&bytes[..length]);
    let text = text.map_err(|error| RecordError::Syntax(error.valid_up_to()))?;
    if !text.starts_with('{') {
        return Err(RecordError::NotAHost);
    }
    let built = || only_host(text).ok_or(RecordError::NotAHost);
    let facts = if length <= SMALL_HOST {
        facts_of(built()?, deferrer.flavor)
    } else if let Some(facts) = without_building(text, &outline.members(), offset, deferrer) {
        facts
    } else {
        deferrer.with_values(built()?, Some(Extent { offset, length }))
    };
    Ok((facts, length))
}

/// Makes a host whose facts stay JSON until they are needed. Returns `None` if they must be parsed now.
fn without_building(
    text: &str,
    members: &Members<'_>,
    offset: u64,
    deferrer: &Deferrer,
) -> Option<Facts> {
    let may_be_wrapper = members.clone().any(|member| may_be_wrapper_key(&text[member.name]))
        || has_escaped_name(text, members);
    let (host, range, facts) = if may_be_wrapper {
        let largest = members.clone().max_by_key(|member| member.value.len())?;
        (host_around(text, &largest)?, largest.value, largest.members)
    } else {
        (Host::default(), 0..text.len(), members.clone())
    };
    // A factset of `PuppetDB` has `href`, and a list in place of the facts. Facts that Strata has gathered have the
    // map `host`, from which Facter's names must be computed.
    let needs_parsing = |member: Member<'_>| match &text.as_bytes()[member.name] {
        b"href" => true,
        b"host" => text[member.value].starts_with('{'),
        _ => false,
    };
    if facts.clone().any(needs_parsing) {
        return None;
    }
    let extent = Extent { offset: offset + range.start as u64, length: range.len() };
    deferrer.with_json(host, &text[range], Summary::new(text, &facts), extent)
}

/// Returns the host without facts, if `member` has exactly its facts.
fn host_around(text: &str, member: &Member<'_>) -> Option<Host> {
    if !text[member.value.clone()].starts_with('{') {
        return None;
    }
    let before = &text[..member.value.start];
    let after = &text[member.value.end..];
    let host = only_host(&[before, STAND_IN_FACTS, after].concat())?;
    if host.facts.len() != 1 || host.facts.get(Key::new(STAND_IN_NAME)).is_none() {
        return None;
    }
    Some(Host { facts: strata_value::Map::default(), ..host })
}

fn only_host(json: &str) -> Option<Host> {
    let file = SourceFile::without_place("host.json", json.into());
    match Hosts::read(&file, Flavor::PsychObjects).ok()?.all() {
        [host] => Some(host.clone()),
        _ => None,
    }
}
