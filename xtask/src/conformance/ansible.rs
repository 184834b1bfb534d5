//! Looks up the variables of `ansible/vectors.jsonl`, and renders its files.

use std::path::Path;
use std::sync::Arc;

use serde_json::Value as Json;
use strata_ansible::{Layout, Selection, Vault};
use strata_files::Memory;
use strata_hiera::LookupKey;
use strata_kind_ansible::{fleet_of, hosts_of, read_project};
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::{host_name, lint};

use super::{Suite, vectors};

/// The vectors with a value that is unknown by design: a task sets it, or it changes a list.
const WITH_UNKNOWN: [&str; 2] =
    ["precedence/include-vars-and-set-fact", "jinja/building-by-mutation"];

/// The vectors in which Ansible fails, and Strata goes on with a message of this code.
const WITH_MESSAGE: [(&str, &str); 3] = [
    ("vault/file-without-password-fails-every-key", "ansible-unread"),
    ("errors/missing-role", "ansible-unread"),
    ("errors/when-needs-a-boolean", "lint-loose-condition"),
];

enum Found {
    Value(Json),
    Missing,
    Unknown(String),
    Failed(String),
}

pub(super) fn run(directory: &Path, suite: &mut Suite) -> Result<(), String> {
    for case in vectors::read(&directory.join("vectors.jsonl"))? {
        let name = case["name"].as_str().ok_or("a case has no name")?;
        if let Some((_, code)) = WITH_MESSAGE.iter().find(|(own, _)| *own == name) {
            vectors::check(suite, name, || check_message(&case, code));
        } else if case["keys"].is_null() {
            vectors::check(suite, name, || check_files(&case));
        } else {
            vectors::check(suite, name, || check(&case, WITH_UNKNOWN.contains(&name)));
        }
    }
    Ok(())
}

fn check(case: &Json, may_be_unknown: bool) -> Result<(), String> {
    let must_fail = !case["error"].is_null();
    let fleet = match fleet(case) {
        Ok(fleet) => fleet,
        Err(_) if must_fail => return Ok(()),
        Err(error) => return Err(error),
    };
    for key in strings(&case["keys"]) {
        match (find(&fleet, &key)?, case["want"].get(&key)) {
            // `-e` could define a missing variable, so Strata calls the value unknown. That is no success either.
            (Found::Failed(_) | Found::Unknown(_), _) if must_fail => return Ok(()),
            _ if must_fail => {}
            (Found::Unknown(_), _) if may_be_unknown => {}
            (Found::Missing, None) => {}
            (Found::Value(found), Some(wanted)) => {
                vectors::difference(&found, wanted, &key).map_or(Ok(()), Err)?;
            }
            (Found::Value(found), None) => {
                return Err(format!("{key}: expected nothing, found {found}"));
            }
            (Found::Missing, Some(wanted)) => {
                return Err(format!("{key}: expected {wanted}, found nothing"));
            }
            (Found::Unknown(reason) | Found::Failed(reason), _) => {
                return Err(format!("{key}: {reason}"));
            }
        }
    }
    if must_fail { Err("expected an error".to_owned()) } else { Ok(()) }
}

fn check_files(case: &Json) -> Result<(), String> {
    let fleet = fleet(case)?;
    let mut texts = serde_json::Map::new();
    for file in fleet.written_files(0).unwrap_or_default() {
        if let Some(omission) = file.omissions.first() {
            return Err(format!("{}: {omission}", file.path));
        }
        texts.insert(
            file.path,
            file.lines.into_iter().map(|line| line.text).collect::<String>().into(),
        );
    }
    vectors::difference(&texts.into(), &case["want"], "files").map_or(Ok(()), Err)
}

fn check_message(case: &Json, code: &str) -> Result<(), String> {
    let report = strata_kind_ansible::lint(&fleet(case)?, &lint::Settings::default());
    let mut messages = report.findings.iter().chain(&report.notices);
    if messages.any(|message| message.code == code) {
        Ok(())
    } else {
        Err(format!("expected `{code}`"))
    }
}

/// Returns a fleet with the host of a case, in its playbook and its role.
fn fleet(case: &Json) -> Result<LayeredFleet, String> {
    let files = case["files"].as_object().into_iter().flatten();
    let files: Memory =
        files.map(|(path, text)| (path.as_str(), text.as_str().unwrap_or_default())).collect();
    let reading = Reading::new(Arc::new(files), Arc::default());
    let mut layout = Layout::new(".");
    layout.given.vault =
        case["vault_password"].as_str().map(|it| Arc::new(Vault::new([it.into()])));
    let sources = strings(&case["inventory"]);
    if !sources.is_empty() {
        layout.inventories.push(("inventory".to_owned(), sources));
    }
    let project = read_project(&layout, &reading);
    if project.errors().has_errors() {
        return Err(format!("{:?}", project.errors()));
    }

    let selection = Selection {
        play: (!case["keys"].is_null())
            .then(|| last_play(case).unwrap_or_else(|| "none".to_owned())),
        role: case["role"].as_str().map(str::to_owned),
    };
    let mut hosts = hosts_of(&project);
    hosts.retain(|host| case["host"] == host_name(host));
    if hosts.is_empty() {
        return Err("the host is missing".to_owned());
    }
    Ok(fleet_of(project, &selection, &reading, &hosts.into()))
}

/// Returns the playbook, with the line of its last play if it has several.
fn last_play(case: &Json) -> Option<String> {
    let playbook = case["playbook"].as_str()?;
    let lines = (1..).zip(case["files"][playbook].as_str()?.lines());
    let starts: Vec<_> = lines.filter(|(_, line)| line.starts_with("- hosts:")).collect();
    Some(match starts[..] {
        [_, .., (number, _)] => format!("{playbook}:{number}"),
        _ => playbook.to_owned(),
    })
}

fn find(fleet: &LayeredFleet, key: &str) -> Result<Found, String> {
    let key = LookupKey::root_only(key);
    let doubts = fleet.reasons(0, &key);
    Ok(match fleet.value(0, &key) {
        Err(errors) => Found::Failed(format!("{errors:?}")),
        Ok(_) if !doubts.is_empty() => {
            Found::Unknown(doubts.iter().map(|doubt| doubt.message.as_str()).collect())
        }
        Ok(None) => Found::Missing,
        Ok(Some(value)) => {
            let text = strata_value::json::write(
                &value.unmark_deep().0,
                &strata_value::json::Options::default(),
            );
            let text = text.map_err(|error| error.to_string())?;
            Found::Value(serde_json::from_str(&text).map_err(|error| error.to_string())?)
        }
    })
}

fn strings(list: &Json) -> Vec<String> {
    list.as_array().into_iter().flatten().filter_map(Json::as_str).map(str::to_owned).collect()
}
