//! A request to a package manager, with the effects that its simulation showed.

use super::key;
use super::manager::{Effect, Goal, Manager, Request, Verb, hide_credentials};
use super::state::Packages;
use crate::change::Step;
use crate::host::Host;
use crate::problem::{Problem, Result};

const GAINS: [(Verb, &str); 3] =
    [(Verb::Install, "installs"), (Verb::Upgrade, "upgrades"), (Verb::Repair, "repairs")];
const LOSSES: [(Verb, &str); 2] = [(Verb::Downgrade, "downgrades"), (Verb::Remove, "removes")];

pub(super) struct Transaction {
    manager: &'static dyn Manager,
    request: Request,
    own: Vec<Effect>,
    others: Vec<Effect>,
}

impl Transaction {
    pub(super) fn simulate(
        host: &mut Host,
        manager: &'static dyn Manager,
        request: Request,
    ) -> Result<Self> {
        let name = &request.name;
        let is_own = |effect: &Effect| effect.concerns(name);
        let (undone, planned): (Vec<_>, _) =
            host.caches.get::<Packages>().of(manager).planned.iter().cloned().partition(is_own);
        let mut effects = manager.simulate(host, &request, &planned)?;
        // A new kernel pushes out an old one. The package stays, so the installation must come last.
        effects.sort_by_key(|effect| !effect.removes());
        let (own, mut others): (Vec<_>, _) = effects.into_iter().partition(is_own);
        let is_misread = own.is_empty() && undone.is_empty() && !others.is_empty();
        others.retain(|effect| !planned.contains(effect));
        let transaction = Self { manager, request, own, others };
        if is_misread { Err(transaction.misread()) } else { Ok(transaction) }
    }

    pub(super) fn require_no_loss(&self) -> Result<()> {
        let losses = self.phrases(&LOSSES).join(" and ");
        if losses.is_empty() {
            return Ok(());
        }
        Err(Problem::certain(format!("the transaction also {losses}"))
            .help("set `allow_removal` to true if that is intended"))
    }

    pub(super) fn actions(&self) -> Vec<String> {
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
        let others = self.phrases(&GAINS).into_iter().chain(self.phrases(&LOSSES));
        [action].into_iter().chain(others.map(|phrase| format!("also {phrase}"))).collect()
    }

    /// The keys of the other packages, in both spellings.
    pub(super) fn keys(&self) -> Vec<String> {
        self.others.iter().flat_map(|effect| [key(&effect.name), key(&effect.full_name)]).collect()
    }

    /// Describes the effects on other packages, such as `upgrades libc6 libssl3`.
    fn phrases(&self, verbs: &[(Verb, &str)]) -> Vec<String> {
        let phrase = |(verb, word): &(Verb, &str)| {
            let effects = self.others.iter().filter(|effect| effect.verb == *verb);
            let mut names: Vec<_> = effects.map(|effect| effect.name.as_str()).collect();
            names.sort_unstable();
            names.dedup();
            (!names.is_empty()).then(|| format!("{word} {}", names.join(" ")))
        };
        verbs.iter().filter_map(phrase).collect()
    }

    fn misread(&self) -> Problem {
        let (program, name) = (self.manager.program(), &self.request.name);
        let instead = self.phrases(&GAINS).into_iter().next();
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
        host.caches.get::<Packages>().simulated = Some(host.pending.current.clone());
        match self.request.goal {
            Goal::Remove => host.pending.may_change_anything(),
            _ => host.pending.installs_package(),
        }
    }
}
