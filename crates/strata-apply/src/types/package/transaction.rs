//! A request to a package manager, with the effects that its simulation showed.

use super::key;
use super::manager::{Effect, Goal, Manager, Mark, Request, Verb, hide_credentials};
use super::state::{self, Packages};
use crate::change::Step;
use crate::host::Host;
use crate::problem::{Problem, Result};

const GAINS: [(Verb, &str); 3] =
    [(Verb::Install, "installs"), (Verb::Upgrade, "upgrades"), (Verb::Repair, "repairs")];
const LOSSES: [(Verb, &str); 2] = [(Verb::Downgrade, "downgrades"), (Verb::Remove, "removes")];

pub(super) struct Transaction {
    pub(super) manager: &'static dyn Manager,
    pub(super) request: Request,
    own: Vec<Effect>,
    pub(super) others: Vec<Effect>,
}

impl Transaction {
    /// Simulates a request as if the `planned` effects had happened.
    pub(super) fn simulate(
        host: &mut Host,
        manager: &'static dyn Manager,
        request: Request,
        planned: &[Effect],
    ) -> Result<Self> {
        let name = &request.name;
        let is_own = |effect: &Effect| effect.concerns(name);
        let (undone, mut kept): (Vec<_>, _) = planned.iter().cloned().partition(is_own);
        kept.retain(|effect| !request.companions.keys().any(|name| effect.concerns(name)));
        let mut effects = state::simulate(host, manager, &request, &kept)?;
        if host.caches.get::<Packages>().of(manager).is_recovered {
            effects.retain(|effect| effect.verb != Verb::Repair || is_own(effect));
        }
        // A new kernel pushes out an old one. The package stays, so the installation must come last.
        effects.sort_by_key(|effect| !effect.removes());
        let (mut own, mut others): (Vec<_>, _) = effects.into_iter().partition(is_own);
        for effect in &mut own {
            effect.file = request.file();
        }
        let is_misread = own.is_empty() && undone.is_empty() && !others.is_empty();
        let is_planned = |effect: &Effect| {
            planned.iter().any(|earlier| Effect { file: None, ..earlier.clone() } == *effect)
        };
        others.retain(|effect| !is_planned(effect));
        let transaction = Self { manager, request, own, others };
        if is_misread { Err(transaction.misread()) } else { Ok(transaction) }
    }

    /// Fails if it removes or downgrades another package, unless that effect `is_wanted`.
    pub(super) fn require_no_loss(&self, is_wanted: impl Fn(&Effect) -> bool) -> Result<()> {
        let mut unwanted = self.others.clone();
        unwanted.retain(|effect| !is_wanted(effect));
        let losses = phrases(&unwanted, &LOSSES).join(" and ");
        if losses.is_empty() {
            return Ok(());
        }
        Err(Problem::certain(format!("the transaction also {losses}"))
            .help("set `allow_removal` to true if that is intended"))
    }

    /// Leaves out the packages that are reported `elsewhere`.
    pub(super) fn actions(&self, elsewhere: &[Effect]) -> Vec<String> {
        let Request { goal, installed, .. } = &self.request;
        let old = installed.versions.join(" and ");
        let new = self.own.last().map(|effect| effect.version.as_str()).or(goal.version());
        let action = match new {
            _ if *goal == Goal::Remove => format!("remove {old}"),
            None => "install".to_owned(),
            Some(new) if old.is_empty() => format!("install {new}"),
            Some(new) if old == new => format!("finish installing {new}"),
            Some(new) => format!("{old} -> {new}"),
        };
        let mut others = self.others.clone();
        others.retain(|effect| !elsewhere.contains(effect));
        let others = phrases(&others, &GAINS).into_iter().chain(phrases(&others, &LOSSES));
        [action].into_iter().chain(others.map(|phrase| format!("also {phrase}"))).collect()
    }

    /// The keys of the other packages, in both spellings.
    pub(super) fn keys(&self) -> Vec<String> {
        self.others.iter().flat_map(|effect| [key(&effect.name), key(&effect.full_name)]).collect()
    }

    fn misread(&self) -> Problem {
        let (program, name) = (self.manager.program(), &self.request.name);
        let instead = phrases(&self.others, &GAINS).into_iter().next();
        let instead = instead.unwrap_or_else(|| "uses another package".to_owned());
        Problem::new(format!("`{program}` {instead} instead of `{name}`"))
            .help("name the package that provides or replaces it")
    }
}

impl Step for Transaction {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let removes = self.own.iter().chain(&self.others).any(Effect::removes);
        self.manager.perform(host, &self.request, removes).map_err(hide_credentials)
    }

    fn assume(&self, host: &mut Host) {
        let planned = &mut host.caches.get::<Packages>().of(self.manager).planned;
        planned.retain(|earlier| !earlier.concerns(&self.request.name));
        for effect in self.own.iter().chain(&self.others) {
            planned.retain(|earlier| earlier.full_name != effect.full_name);
            planned.push(effect.clone());
        }
        if self.request.installed.versions.is_empty() {
            let marks = &mut host.caches.get::<Packages>().of(self.manager).marks;
            for name in self.own.iter().flat_map(|effect| [&effect.name, &effect.full_name]) {
                marks.entry(name.clone()).or_default().push(Mark::Manual);
            }
        }
        host.caches.get::<Packages>().simulated = Some(host.pending.current.clone());
        match self.request.goal {
            Goal::Remove => host.pending.may_change_anything(),
            _ => host.pending.installs_package(),
        }
    }
}

/// Describes effects, such as `upgrades libc6 libssl3`.
pub(super) fn describe(effects: &[Effect]) -> String {
    [phrases(effects, &GAINS), phrases(effects, &LOSSES)].concat().join(" and ")
}

fn phrases(effects: &[Effect], verbs: &[(Verb, &str)]) -> Vec<String> {
    let phrase = |(verb, word): &(Verb, &str)| {
        let effects = effects.iter().filter(|effect| effect.verb == *verb);
        let mut names: Vec<_> = effects.map(|effect| effect.name.as_str()).collect();
        names.sort_unstable();
        names.dedup();
        (!names.is_empty()).then(|| format!("{word} {}", names.join(" ")))
    };
    verbs.iter().filter_map(phrase).collect()
}
