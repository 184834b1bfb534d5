//! Runs a node classifier as Puppet does: without a shell, and with the certname as its last argument.

use std::collections::BTreeSet;
use std::io::{self, Read as _};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostics, SourceFile};
use strata_facts::Classification;
use strata_value::{Key, Map, Value, json};

use crate::cache::Row;
use crate::{Result, failure, workers};

const TIME_LIMIT: Duration = Duration::from_secs(30);
const MAX_OUTPUT_BYTES: u64 = 16 << 20;

/// Adds the output to each host, with only the parameters in `variables`. Returns the names of the others.
pub(super) fn classify(
    command: &str,
    rows: &mut [Row],
    variables: &BTreeSet<String>,
    progress: &(dyn Fn(String) + Sync),
) -> Result<BTreeSet<String>> {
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
        let result = run(program, arguments, &row.name).and_then(read);
        has_failed.fetch_or(result.is_err(), Ordering::Relaxed);
        let finished = 1 + finished.fetch_add(1, Ordering::Relaxed);
        progress(format!("classifying: {finished}/{} hosts", rows.len()));
        Some(result)
    });
    let mut dropped = BTreeSet::new();
    for (row, result) in rows.iter_mut().zip(results) {
        let Some(result) = result else { continue };
        let json = result.and_then(|it| in_use(&it, variables, &mut dropped)).map_err(|why| {
            // Its arguments and its messages may have a password.
            let message = format!("the classifier `{program}` fails for `{}`: {why}", row.name);
            failure(message, "run it with the name of that host to see why")
        })?;
        row.classification = Some(json);
    }
    Ok(dropped)
}

fn run(program: &str, arguments: &[&str], host: &str) -> std::result::Result<Vec<u8>, String> {
    let mut command = Command::new(program);
    command.args(arguments).arg(host);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = command.spawn().map_err(|error| format!("it does not start: {error}"))?;
    match output_in_time(&mut child) {
        Ok((status, output)) if status.success() => Ok(output),
        Ok((status, _)) => Err(format!("it ends with {status}")),
        Err(error) => {
            // It may have ended already.
            let _ = child.kill().and_then(|()| child.wait());
            Err(error.to_string())
        }
    }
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

fn read(output: Vec<u8>) -> std::result::Result<Classification, String> {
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
