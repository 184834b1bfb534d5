//! The conversations with one host.

use std::sync::PoisonError;
use std::thread;
use std::time::Duration;

use strata_apply::Diffs;
use strata_manifest::bundle;
use strata_value::Map;

use super::local_mark::LocalMark;
use super::protocol::{Answer, Ending, Hello, Request, RunRequest};
use super::ssh::{Route, Session, Sharing};
use super::target::Compiled;
use super::{Deployment, Failure, MachineIdentity, Stage, Target};

/// A server that the run has restarted may need a moment.
const RECONNECT_PAUSES: [Duration; 2] = [Duration::from_millis(500), Duration::from_secs(2)];

/// A host whose plan is outdated this often fails. It would keep `yes | strata deploy` going
/// forever.
const MAX_OUTDATED_PLANS: usize = 5;

impl Deployment<'_> {
    /// Checks the machine, gathers its facts and compiles. It plans too, if anything depends on that.
    pub(super) fn survey_host(&self, target: &mut Target) -> Result<(), Failure> {
        let mark = LocalMark::of_lockout(&target.name, &self.options);
        let may_be_locked_out = mark.is_set();
        let first = if may_be_locked_out { Sharing::Never } else { Sharing::AsConfigured };
        let (mut session, hello, sharing) = self.connect(target, first, &mark)?;
        self.check_machine(target, &hello)?;
        if sharing == Sharing::Never {
            mark.clear(&mut target.notes);
        }
        target.trouble.clone_from(&hello.trouble);
        target.is_drained = hello.is_drained;
        if target.compiled.is_none() {
            let facts = gather(&mut session, target, self.options.is_strict)?;
            let catalog = (self.compile)(&target.name, facts).ok_or(Failure::NotCompiled)?;
            target.notes.extend(hello.machine.doubt(&target.name, &self.options));
            if hello.has_agent {
                target.note("an agent runs here, and will restore what its own sources say");
            }
            target.compiled = Some(Compiled { catalog, host: hello.host, machine: hello.machine });
        }
        if let Some(pause) = hello.paused {
            return Err(Failure::Paused(pause.to_string()));
        }
        if target.is_reviewed || self.options.max_failures.is_some() {
            let ending = self.run(&mut session, target, true)?;
            target.trouble = ending.trouble;
            target.seems_unhealthy = ending.seems_unhealthy;
            target.plan = ending.plan;
        }
        if sharing != first {
            target.trouble = Some("new connections fail since the last deployment".to_owned());
        }
        Ok(())
    }

    /// Applies the bundle, and checks that the user can still get in.
    pub(super) fn apply_to_host(&self, target: &mut Target) -> Result<(), Failure> {
        let mark = LocalMark::of_lockout(&target.name, &self.options);
        let was_marked = mark.is_set();
        let (mut session, hello, sharing) = self.connect(target, Sharing::Never, &mark)?;
        self.check_machine(target, &hello)?;
        if let Some(pause) = hello.paused {
            return Err(Failure::Paused(pause.to_string()));
        }
        if self.is_interrupted() {
            target.spare();
            return Ok(());
        }
        // A login that needs a password works only through a master connection. That is not a lock-out.
        let needs_master = sharing == Sharing::AsConfigured && !was_marked;
        let marked = if needs_master { Ok(()) } else { mark.set() };
        let result = self.run(&mut session, target, false);
        drop(session);

        let may_have_changed = match &result {
            Ok(ending) => ending.plan.is_none() && (target.has_changes() || target.has_failed()),
            Err(failure) => matches!(failure, Failure::Unfinished(_)),
        };
        if !may_have_changed && !was_marked {
            mark.clear(&mut target.notes);
        }
        let ending = result?;
        if ending.plan.is_some() {
            return take_new_plan(target, ending);
        }
        target.trouble = None;
        let ending = self.reboot_as_asked(target, ending)?;
        if may_have_changed || was_marked {
            let sharing = if needs_master { Sharing::AsConfigured } else { Sharing::Never };
            if let Err(why) = self.reconnect(target, sharing, &ending.machine.unwrap_or_default()) {
                if let Err(error) = marked {
                    target.note(&format!("the next deployment will not know of this: {error}"));
                }
                let message = format!("locked out: a new connection fails after the run: {why}");
                return Err(Failure::LockedOut(message));
            }
            mark.clear(&mut target.notes);
            if needs_master {
                target.note("a new login was not checked, because it failed before the run too");
            }
        }
        ending.trouble.map_or(Ok(()), |why| Err(Failure::Unfinished(why)))
    }

    /// Falls back on a master connection, through which the user can repair a lock-out.
    fn connect(
        &self,
        target: &mut Target,
        sharing: Sharing,
        mark: &LocalMark,
    ) -> Result<(Session, Hello, Sharing), Failure> {
        match self.open(target, sharing) {
            Ok((session, hello)) => Ok((session, hello, sharing)),
            Err(_) if sharing == Sharing::Never && !self.is_interrupted() => {
                self.connect(target, Sharing::AsConfigured, mark)
            }
            Err(why) if mark.is_set() => {
                Err(Failure::LockedOut(format!("unreachable since its last deployment: {why}")))
            }
            Err(why) => Err(Failure::Unreachable(why)),
        }
    }

    fn reconnect(
        &self,
        target: &mut Target,
        sharing: Sharing,
        machine: &MachineIdentity,
    ) -> Result<(), String> {
        let mut opened = self.open(target, sharing);
        for pause in RECONNECT_PAUSES {
            if opened.is_err() {
                thread::sleep(pause);
                opened = self.open(target, sharing);
            }
        }
        let (_, hello) = opened?;
        hello.machine.require_same(machine)
    }

    pub(super) fn open(
        &self,
        target: &mut Target,
        sharing: Sharing,
    ) -> Result<(Session, Hello), String> {
        let mut route = Route {
            host: &target.name,
            options: &self.options,
            sharing,
            has_timeout: false,
            is_retry: false,
        };
        route.has_timeout = *target.has_timeout.get_or_insert_with(|| route.finds_timeout());
        Session::open(&route, &self.programs)
    }

    fn check_machine(&self, target: &Target, hello: &Hello) -> Result<(), Failure> {
        if let Some(compiled) = &target.compiled {
            if compiled.machine == hello.machine {
                return Ok(());
            }
            let machine = hello.machine.description();
            let message = format!("{machine} is not the one that reported the facts");
            return Err(Failure::WrongMachine(message));
        }
        let checked = hello.machine.check(&target.name, &self.options);
        let mut machines = self.machines.lock().unwrap_or_else(PoisonError::into_inner);
        let names = machines.entry((hello.machine.clone(), hello.boot.clone())).or_default();
        names.insert(target.name.clone());
        if names.len() > 1 {
            return Err(Failure::of_shared_machine(names));
        }
        checked.map_err(Failure::WrongMachine)
    }

    /// Sends the bundle, and collects the events.
    pub(super) fn run(
        &self,
        session: &mut Session,
        target: &mut Target,
        is_plan: bool,
    ) -> Result<Ending, Failure> {
        let compiled = target.compiled.as_ref().ok_or(Failure::NotCompiled)?;
        let mut only = self.options.only.clone();
        only.retain(|pattern| compiled.has_match(pattern));
        if only.is_empty() && !self.options.only.is_empty() {
            target.note("`--only` names none of its resources");
            let plan = is_plan.then(String::new);
            return Ok(Ending { is_finished: true, plan, ..Ending::default() });
        }
        let bundle = bundle::encode_in(
            &compiled.catalog,
            compiled.host.as_deref(),
            self.options.project.as_ref(),
        )
        .map_err(|it| Failure::Refused(it.to_string()))?;
        let encrypted = session.encrypt(&bundle.bytes).map_err(Failure::Refused)?;
        drop(bundle);
        let is_bound = target.is_reviewed || self.skips_steps(target);
        let request = RunRequest {
            is_plan,
            diffs: if target.is_reviewed { self.options.diffs } else { Diffs::None },
            bytes: encrypted.len() as u64,
            approved: if is_bound { target.plan.clone() } else { None },
            always_checks_health: self.options.max_failures.is_some(),
            only,
            is_strict: self.options.is_strict,
            decisions: self.options.decisions.clone(),
            facts: compiled.catalog.facts.clone(),
            saves_record: !self.options.only_plans,
            shows_progress: self.options.shows_progress,
        };
        session.send(&Request::Run(request), &encrypted).map_err(Failure::Unreachable)?;
        drop(encrypted);
        let ending = self.collect_events(session, target, is_plan);
        self.activities.lock().unwrap_or_else(PoisonError::into_inner).remove(&target.name);
        ending
    }

    fn collect_events(
        &self,
        session: &mut Session,
        target: &mut Target,
        is_plan: bool,
    ) -> Result<Ending, Failure> {
        loop {
            match session.receive() {
                Ok(Answer::Event(event)) => target.events.push(event),
                Ok(Answer::Working(activity)) => {
                    let mut all = self.activities.lock().unwrap_or_else(PoisonError::into_inner);
                    all.insert(target.name.clone(), activity);
                }
                Ok(Answer::Refused(why)) => return Err(Failure::Refused(why)),
                Ok(Answer::Paused(pause)) => return Err(Failure::Paused(pause.to_string())),
                Ok(Answer::Done(ending)) => {
                    for note in &ending.notes {
                        target.note(note);
                    }
                    target.owes_refreshes = ending.owes_refreshes;
                    target.leftovers.clone_from(&ending.leftovers);
                    let signal = || Failure::Unfinished("a signal has ended the run".to_owned());
                    return if ending.is_finished { Ok(ending) } else { Err(signal()) };
                }
                Ok(Answer::Facts { .. }) => return Err(out_of_turn()),
                Err(why) if is_plan => return Err(Failure::Unreachable(why)),
                Err(why) => {
                    let message =
                        format!("the result is unknown: {why}; see `strata status` on the host");
                    return Err(Failure::Unfinished(message));
                }
            }
        }
    }
}

fn take_new_plan(target: &mut Target, ending: Ending) -> Result<(), Failure> {
    target.outdated_plans += 1;
    if target.outdated_plans == MAX_OUTDATED_PLANS {
        target.forget_events();
        let other_way = if target.is_reviewed { ", or pass `--yes`" } else { "" };
        return Err(Failure::Refused(format!(
            "the host changes after each plan\nhelp: stop what changes it{other_way}"
        )));
    }
    target.stage = Stage::Planned;
    target.is_outdated = true;
    target.plan = ending.plan;
    target.trouble = ending.trouble;
    Ok(())
}

fn gather(session: &mut Session, target: &mut Target, is_strict: bool) -> Result<Map, Failure> {
    session.send(&Request::Facts, &[]).map_err(Failure::Unreachable)?;
    match session.receive().map_err(Failure::Unreachable)? {
        Answer::Facts { warnings, .. } if is_strict && !warnings.is_empty() => {
            Err(Failure::Refused(warnings.join("\n")))
        }
        Answer::Facts { json, warnings } => {
            target.notes.extend(warnings);
            crate::facts::from_json(&json)
                .ok_or_else(|| Failure::Refused("its facts are not valid".to_owned()))
        }
        Answer::Refused(why) => Err(Failure::Refused(why)),
        _ => Err(out_of_turn()),
    }
}

pub(super) fn out_of_turn() -> Failure {
    Failure::Refused("the host's program answers out of turn".to_owned())
}
