//! The host's side of a deployment.

use std::io::{self, BufRead, Read as _, Write};
use std::sync::mpsc::channel;
use std::{fs, thread};

use strata_apply::Options;
use strata_diagnostics::SourceMap;
use zeroize::Zeroizing;

use super::cipher::ConnectionKey;
use super::protocol::{self, Answer, Ending, Hello, Request};
use super::{host_run, step};
use crate::facts;
use crate::{HostState, summary};

/// Answers that are ready together are encrypted together. Each may have a diff of two megabytes.
const ANSWERS_AT_ONCE: usize = 16;

/// Answers a [`Deployment`](super::Deployment) until its input ends, or until a run has.
///
/// `options` are those of every run; the request decides the mode and the diffs.
pub fn serve(
    mut input: impl BufRead,
    mut output: impl Write + Send + 'static,
    options: Options,
) -> io::Result<()> {
    let failed = |errors| io::Error::other(summary(&errors));
    let state = HostState::new(options.root.as_deref()).map_err(failed)?;
    let paused = state.pause().map_err(failed)?;
    let key = ConnectionKey::new();
    let hello = Hello {
        host: options.host_name(),
        paused,
        has_agent: state.has_agent(),
        key: Some(key.public()),
        machine: facts::identity(&options),
        boot: fs::read_to_string("/proc/sys/kernel/random/boot_id").ok(),
        trouble: host_run::trouble(&state),
        is_drained: state.is_drained().map_err(failed)?,
        knows_projects: true,
    };
    protocol::write(&mut output, &hello)?;
    let mut peer_key = None;
    let request = loop {
        let Some(line) = protocol::read(&mut input)? else { return Ok(()) };
        let answer = match serde_json::from_slice(&line)? {
            Request::Encrypt(public_key) => {
                peer_key = Some(public_key);
                continue;
            }
            Request::Facts => facts(&options),
            Request::Mark(is_set) => done(state.set_drained(is_set).map_err(|it| summary(&it))),
            Request::Step { command, host } => done(step::run(&command, &host)),
            Request::Reboot(command) => done(step::reboot(&command)),
            Request::Run(request) => break request,
        };
        protocol::write_answers(&mut output, &[answer], peer_key.as_deref())?;
    };
    let mut bundle = Zeroizing::new(Vec::new());
    input.take(request.bytes).read_to_end(&mut bundle)?;
    if peer_key.is_some() {
        let Ok(decrypted) = key.decrypt(&bundle) else {
            let refusal = Answer::Refused("the bundle has not arrived whole".to_owned());
            return protocol::write_answers(&mut output, &[refusal], peer_key.as_deref());
        };
        bundle = decrypted;
    }

    // A connection that is dead or stalls must not hold up the run, so another thread does the writing.
    let (answers, queue) = channel();
    let writer = thread::spawn(move || {
        for first in &queue {
            let ready: Vec<_> =
                [first].into_iter().chain(queue.try_iter()).take(ANSWERS_AT_ONCE).collect();
            protocol::write_answers(&mut output, &ready, peer_key.as_deref())?;
        }
        Ok(())
    });
    let last =
        host_run::run(&request, &bundle, options, &state, &answers).unwrap_or_else(|errors| {
            let all: Vec<_> = errors.concise(&SourceMap::default()).collect();
            Answer::Refused(all.join("\n"))
        });
    // Only a failed writer has stopped receiving, and it has the error.
    let _ = answers.send(last);
    drop(answers);
    writer.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

fn done(result: Result<(), String>) -> Answer {
    result.map_or_else(Answer::Refused, |()| Answer::Done(Ending::default()))
}

fn facts(options: &Options) -> Answer {
    let gathered = facts::gather_facts(options);
    let answer = gathered
        .and_then(|(all, warnings)| Ok(Answer::Facts { json: facts::to_json(&all)?, warnings }));
    answer.unwrap_or_else(Answer::Refused)
}
