//! Asks for the inventory ("Inventory endpoint" in the manual of `PuppetDB`).
//!
//! It is one request, because pages can skip a host that arrives meanwhile. The answer is read as a stream,
//! and only the wanted facts stay in memory.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io::{BufReader, Read};

use serde::Deserializer as _;
use serde::de::{Error as _, SeqAccess, Visitor};
use serde_json::json;
use serde_json::value::RawValue;
use strata_diagnostics::{Diagnostic, count, one_line, redact};

use super::{PuppetDb, Request};
use crate::cache::Row;
use crate::{Result, failure};

/// The longest name that a column can have in `PostgreSQL`.
const MAX_COLUMN_BYTES: usize = 63;

/// Above this many facts, Strata asks for all of them and filters the answer itself.
const MAX_COLUMNS: usize = 500;

/// The size of the inventory, after unpacking. A larger one fails as an answer that is cut off.
const MAX_ANSWER_BYTES: u64 = 16 << 30;

type Members = BTreeMap<String, Box<RawValue>>;

/// The facts to keep, or `None` for all.
type Wanted<'w> = Option<&'w BTreeSet<String>>;

/// Why one server gave no hosts.
struct Refusal {
    error: Box<Diagnostic>,
    /// Whether any other would refuse too.
    is_final: bool,
}

/// Returns the server that has answered, and its hosts by name.
pub(super) fn fetch(
    server: &PuppetDb,
    wanted: Wanted<'_>,
    request: &Request,
    progress: &dyn Fn(String),
) -> Result<(String, Vec<Row>)> {
    let mut earlier = Vec::new();
    let mut last = failure("no PuppetDB is known", "pass `--puppetdb-url URL`");
    for (at, url) in server.urls.iter().enumerate() {
        let shown = one_line(&redact(url));
        progress(format!("asking {shown}"));
        let refusal = match ask(url, server, wanted, request, progress) {
            Ok(rows) => return Ok((shown, rows)),
            Err(refusal) => refusal,
        };
        if at > 0 {
            earlier.push(last.message.clone());
        }
        last = refusal.error;
        last.message = format!("cannot fetch hosts from `{shown}`: {}", last.message);
        if refusal.is_final {
            break;
        }
    }
    Err(Box::new(earlier.into_iter().fold(*last, Diagnostic::note)))
}

fn ask(
    url: &str,
    server: &PuppetDb,
    wanted: Wanted<'_>,
    request: &Request,
    progress: &dyn Fn(String),
) -> std::result::Result<Vec<Row>, Refusal> {
    let (path, query) = query(wanted, request.filter.as_deref());
    let url = format!("{}{path}", url.trim_end_matches('/'));
    let (status, body) = super::send::post(&url, &query, server, &request.http).map_err(passing)?;
    if status != 200 {
        return Err(refusal(status, body, server, request));
    }
    let mut json =
        serde_json::Deserializer::from_reader(BufReader::new(body.take(MAX_ANSWER_BYTES)));
    let rows =
        json.deserialize_seq(Rows { wanted, progress }).and_then(|it| json.end().map(|()| it));
    let mut rows = rows.map_err(|error| {
        // The text of the error could quote a fact.
        passing(if error.is_eof() || error.is_io() {
            failure("the answer is cut off", "try again, and see the log of PuppetDB")
        } else {
            failure("the answer is not a list of hosts", "check that the URL is that of PuppetDB")
        })
    })?;
    rows.sort_unstable_by(|a, b| a.name.cmp(&b.name));
    check(&rows, request).map_err(|error| Refusal { error, is_final: true })?;
    Ok(rows)
}

const fn passing(error: Box<Diagnostic>) -> Refusal {
    Refusal { error, is_final: false }
}

/// Returns the path and the body of the request. Only the root endpoint takes PQL.
fn query(wanted: Wanted<'_>, filter: Option<&str>) -> (&'static str, String) {
    let mut columns = ["certname", "environment", "trusted"].map(str::to_owned).to_vec();
    match wanted.filter(|it| can_project(it)) {
        Some(names) => columns.extend(names.iter().map(|name| format!("facts.{name}"))),
        None => columns.push("facts".to_owned()),
    }
    let (path, query) = match filter {
        Some(filter) => {
            ("/pdb/query/v4", json!(format!("inventory[{}] {{ {filter} }}", columns.join(", "))))
        }
        None => ("/pdb/query/v4/inventory", json!(["extract", columns])),
    };
    (path, json!({ "query": query }).to_string())
}

/// The names of columns come back in lower case, so those of the facts must differ in more than that.
fn can_project(names: &BTreeSet<String>) -> bool {
    let is_column = |name: &String| {
        "facts.".len() + name.len() <= MAX_COLUMN_BYTES
            // After a dot, a number would be an index.
&& !name.starts_with(|it: char| it.is_ascii_digit())
&& name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_')
    };
    let distinct: BTreeSet<_> = names.iter().map(|it| it.to_ascii_lowercase()).collect();
    names.len() <= MAX_COLUMNS && distinct.len() == names.len() && names.iter().all(is_column)
}

fn refusal(status: u16, body: impl Read, server: &PuppetDb, request: &Request) -> Refusal {
    let help = match status {
        400 if request.filter.is_some() => {
            "check `filter` under `[puppetdb]`; it is a condition in PQL"
        }
        401 | 403 if server.cert.is_some() => {
            "add the name of your certificate to the `certificate-allowlist` of PuppetDB"
        }
        401 | 403 if server.token.is_some() => "get a new token with `puppet access login`",
        401 | 403 => super::send::NEEDS_CERTIFICATE,
        300..=399 => "name the server itself; Strata follows no redirect with your credentials",
        404 => "give the URL without a path, such as `https://puppetdb:8081`",
        _ => "see the log of PuppetDB",
    };
    let mut error = failure(format!("it answers with the status {status}"), help);
    let mut start = Vec::new();
    // The status says enough if the body is broken.
    let _ = body.take(1024).read_to_end(&mut start);
    let text = String::from_utf8_lossy(&start);
    let line = text.lines().next().unwrap_or_default().trim();
    // A proxy may send a page, or repeat the request. Of a token, even a part is too much.
    let has_credentials = server.token.is_some() && status != 400;
    let repeats_token = server.token.as_ref().is_some_and(|it| text.contains(it.as_str()));
    let has_password = server.urls.iter().any(|it| it.contains('@'));
    if !line.is_empty()
        && !line.starts_with('<')
        && !has_credentials
        && !repeats_token
        && !has_password
    {
        *error = error.note(format!("the server says: {}", one_line(line)));
    }
    Refusal { error, is_final: status == 400 }
}

/// A name becomes that of a file, and an argument of the classifier.
fn check(rows: &[Row], request: &Request) -> Result<()> {
    let is_odd = |name: &str| {
        name.is_empty()
            || name.starts_with(['-', '.'])
            || name.contains(|it: char| it.is_control() || matches!(it, '/' | '\\' | ':'))
    };
    if let Some(row) = rows.iter().find(|row| is_odd(&row.name)) {
        let message = format!("`{}` is not the name of a host", row.name.escape_debug());
        return Err(failure(
            message,
            "deactivate it, or leave it out with `filter` under `[puppetdb]`",
        ));
    }
    match (rows.is_empty(), &request.filter) {
        (false, _) => Ok(()),
        (true, Some(_)) => Err(failure("no host matches", "check `filter` under `[puppetdb]`")),
        (true, None) => {
            Err(failure("it has no hosts", "check that your Puppet server stores facts there"))
        }
    }
}

struct Rows<'r> {
    wanted: Wanted<'r>,
    progress: &'r dyn Fn(String),
}

impl<'de> Visitor<'de> for Rows<'_> {
    type Value = Vec<Row>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of hosts")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> std::result::Result<Vec<Row>, A::Error> {
        let mut rows = Vec::new();
        while let Some(members) = list.next_element()? {
            rows.push(self.row(members).ok_or_else(|| A::Error::custom("not a host"))?);
            (self.progress)(format!("reading facts: {}", count(rows.len(), "host")));
        }
        Ok(rows)
    }
}

impl Rows<'_> {
    fn row(&self, mut members: Members) -> Option<Row> {
        // A column is null for a host that lacks the fact.
        let mut take = |name: &str| members.remove(name).filter(|it| it.get() != "null");
        let text = |json: Box<RawValue>| serde_json::from_str::<String>(json.get()).ok();
        let mut facts = Vec::new();
        if let Some(all) = take("facts") {
            facts.extend(serde_json::from_str::<Members>(all.get()).ok()?);
            facts.retain(|(name, _)| self.wanted.is_none_or(|it| it.contains(name)));
        }
        for name in self.wanted.into_iter().flatten() {
            let column = format!("facts.{name}");
            let value = take(&column.to_ascii_lowercase()).or_else(|| take(&column));
            facts.extend(value.map(|value| (name.clone(), value)));
        }
        Some(Row {
            name: text(take("certname")?)?,
            environment: take("environment").and_then(text).filter(|it| !it.is_empty()),
            trusted: take("trusted"),
            classification: None,
            facts,
        })
    }
}
