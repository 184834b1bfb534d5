//! Runs a node classifier as Puppet does: without a shell, and with the certname as its last argument.

use std::collections::BTreeSet;
use std::io::{self, Read as _};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceFile, count};
use strata_facts::Classification;
use strata_value::{Key, Map, Value, json};

use crate::cache::Row;
use crate::{Result, failure, workers};

/// The time that the classifier has for one host. Taking longer is an error.
const TIME_LIMIT: Duration = Duration::from_secs(30);
/// The classifier's output for one host. More is an error.
const MAX_OUTPUT_BYTES: u64 = 16 << 20;

/// What [`classify`] has left out.
#[derive(Default)]
pub(super) struct LeftOut {
    /// The parameters that the site does not read.
    pub parameters: BTreeSet<String>,
    /// A warning that names the hosts which the classifier rejects.
    pub hosts: Option<Diagnostic>,
}

/// Adds the output to each host, with only the parameters in `variables`.
///
/// Puppet gives no catalog to a host that the classifier rejects, so it is removed. If that happens to most hosts,
/// the classifier itself is broken.
pub(super) fn classify(
    command: &str,
    rows: &mut Vec<Row>,
    variables: &BTreeSet<String>,
    progress: &(dyn Fn(String) + Sync),
) -> Result<LeftOut> {
    let words: Vec<_> = command.split_whitespace().collect();
    let Some((program, arguments)) = words.split_first() else {
        return Err(failure("the classifier is empty", "pass its command, as in `external_nodes`"));
    };
    let has_failed = AtomicBool::new(false);
    let finished = AtomicUsize::new(0);
    let results = workers::map(rows, |row| {
        // With thousands of hosts, a classifier that hangs would otherwise take hours to fail.
        if has_failed.load(Ordering::Relaxed) {
            return None;
        }
        let result =
            run(program, arguments, &row.name).map(|(status, output)| read(status, output));
        has_failed.fetch_or(result.is_err(), Ordering::Relaxed);
        let finished = 1 + finished.fetch_add(1, Ordering::Relaxed);
        progress(format!("classifying: {finished}/{} hosts", rows.len()));
        Some(result)
    });
    // Its arguments and its messages may have a password.
    let error = |host: &str, why: &str| {
        let message = format!("the classifier `{program}` fails for `{host}`: {why}");
        failure(message, "run it with the name of that host to see why")
    };
    let mut left_out = LeftOut::default();
    let mut rejected = Vec::new();
    for (row, result) in rows.iter_mut().zip(results) {
        let Some(result) = result else { continue };
        match result.map_err(|why| error(&row.name, &why))? {
            Ok(classification) => {
                let json = in_use(&classification, variables, &mut left_out.parameters);
                row.classification = Some(json.map_err(|why| error(&row.name, &why))?);
            }
            Err(why) => rejected.push((row.name.clone(), why)),
        }
    }
    if let Some((host, why)) = rejected.first() {
        if 2 * rejected.len() > rows.len() {
            return Err(error(host, why));
        }
        let names: Vec<_> = rejected.iter().map(|(name, _)| name.as_str()).collect();
        let note =
            format!("Strata leaves out {}: {}", count(names.len(), "host"), names.join(", "));
        left_out.hosts =
            Some(Diagnostic { severity: Severity::Warning, ..*error(host, why) }.note(note));
        rows.retain(|row| row.classification.is_some());
    }
    Ok(left_out)
}

/// Fails if the classifier gives no answer at all.
fn run(
    program: &str,
    arguments: &[&str],
    host: &str,
) -> std::result::Result<(ExitStatus, Vec<u8>), String> {
    let mut command = Command::new(program);
    command.args(arguments).arg(host);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = command.spawn().map_err(|error| format!("it does not start: {error}"))?;
    output_in_time(&mut child).map_err(|error| {
        // It may have ended already.
        let _ = child.kill().and_then(|()| child.wait());
        error.to_string()
    })
}

fn output_in_time(child: &mut Child) -> io::Result<(ExitStatus, Vec<u8>)> {
    let start = Instant::now();
    let too_slow = || io::Error::other(format!("it takes more than {} s", TIME_LIMIT.as_secs()));
    let pipe = child.stdout.take().expect("it is piped");
    let (sender, receiver) = mpsc::channel();
    // Nothing waits for this thread, because a child of the classifier may keep the pipe open.
    thread::Builder::new().spawn(move || {
        let mut output = Vec::new();
        sender.send(pipe.take(MAX_OUTPUT_BYTES + 1).read_to_end(&mut output).map(|_| output))
    })?;
    let output = receiver.recv_timeout(TIME_LIMIT).map_err(|_| too_slow())??;
    if output.len() as u64 > MAX_OUTPUT_BYTES {
        return Err(io::Error::other(format!("it prints more than {MAX_OUTPUT_BYTES} bytes")));
    }
    while start.elapsed() < TIME_LIMIT {
        if let Some(status) = child.try_wait()? {
            return Ok((status, output));
        }
        thread::sleep(Duration::from_millis(1));
    }
    Err(too_slow())
}

fn read(status: ExitStatus, output: Vec<u8>) -> std::result::Result<Classification, String> {
    if !status.success() {
        return Err(format!("it ends with {status}"));
    }
    // The message of a syntax error may quote the text.
    let invalid = |_| "its output is neither YAML nor JSON".to_owned();
    let text = strata_codec::decode("", output).map_err(|_| "its output is not UTF-8")?;
    let file = SourceFile::without_place("", text);
    let value = strata_facts::read_document(&file, Flavor::PsychObjects).map_err(invalid)?.value;
    let members = value.as_map().ok_or("it prints no map")?;
    let first = |errors: Diagnostics| errors.into_iter().map(|it| it.message).next();
    Classification::of_output(members).map_err(|errors| first(errors).unwrap_or_default())
}

/// Writes a classification as JSON. Foreman's has `root_pw`, for example, which no catalog needs.
fn in_use(
    classification: &Classification,
    variables: &BTreeSet<String>,
    dropped: &mut BTreeSet<String>,
) -> std::result::Result<String, String> {
    let mut parameters = Vec::new();
    for entry in &classification.parameters {
        let name = entry.key.to_string();
        if variables.contains(&name) {
            parameters.push(entry.clone());
        } else {
            dropped.insert(name);
        }
    }
    let members = [
        ("classes", Value::map(classification.classes.clone())),
        ("parameters", Value::map(Map::new(parameters))),
        ("environment", classification.environment.as_deref().map_or(Value::NULL, Value::string)),
    ];
    let members: Map = members.into_iter().map(|(name, it)| (Key::new(name), it)).collect();
    json::write(&Classification::for_json(members), &json::Options::default())
        .map_err(|_| "its output has a value that JSON cannot hold".to_owned())
}
