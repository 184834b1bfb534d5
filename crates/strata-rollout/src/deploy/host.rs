//! The host's side of a deployment.

use std::io::{self, BufRead, Read as _, Write};
use std::sync::mpsc::{Sender, channel};
use std::thread;
use std::time::Duration;

use strata_apply::{Mode, Options, Outcome, Resources};
use strata_diagnostics::SourceMap;
use strata_manifest::bundle::Bundle;
use zeroize::Zeroizing;

use super::protocol::{self, Answer, Hello, Request, RunRequest};
use crate::facts::{self, Gatherer};
use crate::{HostState, Record, Result, Trigger, record, summary};

/// An agent's run is usually over by then.
const LOCK_WAIT: Duration = Duration::from_secs(60);

/// Answers a [`Deployment`](super::Deployment) until its input ends, or until a run has.
///
/// `options` are those of every run; the request decides the mode and the diffs.
pub fn serve(
    mut input: impl BufRead,
    mut output: impl Write + Send + 'static,
    options: Options,
) -> io::Result<()> {
    let state =
        HostState::new(options.root.as_deref()).map_err(|it| io::Error::other(summary(&it)))?;
    let paused = state.pause().map_err(|it| io::Error::other(summary(&it)))?;
    protocol::write(
        &mut output,
        &Hello { host: options.host_name(), paused, has_agent: state.has_agent() },
    )?;
    let request = loop {
        let Some(line) = protocol::read(&mut input)? else { return Ok(()) };
        match serde_json::from_slice(&line)? {
            Request::Facts => protocol::write(&mut output, &facts(&options))?,
            Request::Run(request) => break request,
        }
    };
    let mut bundle = Zeroizing::new(Vec::new());
    input.take(request.bytes).read_to_end(&mut bundle)?;

    // A connection that is dead or stalls must not hold up the run, so another thread does the writing.
    let (answers, queue) = channel();
    let writer = thread::spawn(move || {
        queue.iter().try_for_each(|answer| protocol::write(&mut output, &answer))
    });
    let last = run(&request, &bundle, options, &state, &answers).unwrap_or_else(|errors| {
        let all: Vec<_> = errors.concise(&SourceMap::default()).collect();
        Answer::Refused(all.join("\n"))
    });
    // Only a failed writer has stopped receiving, and it has the error.
    let _ = answers.send(last);
    drop(answers);
    writer.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

fn facts(options: &Options) -> Answer {
    let gathered = Gatherer::new(options).gather();
    let answer = gathered
        .and_then(|(all, warnings)| Ok(Answer::Facts { json: facts::to_json(&all)?, warnings }));
    answer.unwrap_or_else(Answer::Refused)
}

fn run(
    request: &RunRequest,
    bytes: &[u8],
    mut options: Options,
    state: &HostState,
    answers: &Sender<Answer>,
) -> Result<Answer> {
    options.mode = if request.is_plan { Mode::Plan } else { Mode::Apply };
    options.diffs = request.diffs;
    options.wait = LOCK_WAIT;
    // This also refuses a bundle that was cut off.
    let bundle = Bundle::read(bytes).map_err(|damage| damage.diagnostic("<stdin>"))?;
    options.check_host(&bundle)?;
    let resources = Resources::of_catalog(bundle.catalog(), false)?;
    let record = Record {
        digest: Some(bundle.digest().to_string()),
        ..Record::new(Trigger::Deploy, "<stdin>", &options)
    };
    let record = record::run(&resources, &options, state, record, &mut |event| {
        if event.outcome != Outcome::AsDesired || !event.messages.is_empty() {
            // See above.
            let _ = answers.send(Answer::Event(event.clone().into()));
        }
    })?;
    let notes = record.map(|record| record.notes).unwrap_or_default();
    Ok(Answer::Done { is_finished: !options.is_interrupted(), notes })
}
