//! Evaluates the code of one host, in the order of Puppet's compiler.
//!
//! 1. The main manifest runs, and then the host's node definition. A class runs when it is included.
//! 2. In rounds, collectors run, and then the bodies of the defined types that are new.
//! 3. Arrows and waiting overrides take effect, and the catalog is checked.
//!
//! Where an opaque value chooses a branch, both run. `conditions` keeps track of what they declare.

pub(crate) mod access;
pub(crate) mod arithmetic;
mod attribute_list;
mod branches;
pub(crate) mod budget;
pub(crate) mod calls;
mod classes;
mod collector_index;
pub(crate) mod collectors;
pub(crate) mod conditions;
pub(crate) mod declarations;
mod defaults;
mod excuses;
mod expressions;
mod finish;
pub(crate) mod hazards;
mod inherited;
pub(crate) mod matching;
mod membership;
pub(crate) mod nodes;
pub(crate) mod outline;
mod overrides;
mod parameters;
pub(crate) mod provenance;
mod relationships;
pub(crate) mod replay;
pub(crate) mod resource_types;
pub(crate) mod resources;
pub(crate) mod scopes;
pub(crate) mod sizes;
pub(crate) mod stop;
pub(crate) mod tags;
mod typical;
mod unseen_classes;
pub(crate) mod variables;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::Arc;

use arcstr::ArcStr;
use hashbrown::{HashMap, HashSet};
use strata_diagnostics::{Diagnostics, Span};
use strata_puppet_types::Pattern;
use strata_value::{Key, Origin, Value};

use crate::ast::Definition;
use crate::bridge::Bridge;
use crate::catalog::{AssumedType, BlindSpot, Lookup, OpaquePlace, Range, forms};
use crate::environment::Reads;
use crate::environment::loader::module_of;
use crate::environment::types::TypeInfo;
use crate::functions::Callee;
use crate::limits::MAX_ROUNDS;
use crate::opaque::UNKNOWN;
use crate::opaque::bounds::Bounds;
use crate::texts::Texts;
use crate::value::text::Text;
use crate::{Catalog, Environment, Host};
use budget::KeptValues;
use collectors::Collection;
use conditions::{ConditionId, Conditions};
use membership::Haystacks;
use outline::Outline;
use overrides::Override;
use provenance::Provenance;
use relationships::Relationship;
use replay::Replay;
use resource_types::ResourceType;
use resources::{ResourceId, Resources};
use scopes::Scopes;
use stop::{Exit, Outcome, Stop};
use unseen_classes::UnseenClass;

pub(crate) struct Evaluator<'e> {
    pub environment: &'e Environment,
    pub host: &'e mut dyn Host,
    pub scopes: Scopes,
    pub resources: Resources,
    pub conditions: Conditions,
    /// The exits that an opaque condition may have taken, each with its value. What follows them is uncertain.
    exits: Vec<(Exit, Value)>,
    /// The text of the template that is being rendered, and what went into it.
    pub rendered: (Text, Vec<Origin>),
    /// An empty text that has memory already.
    spare_text: Text,
    pub provenance: Provenance,
    pub texts: Texts,
    pub bridge: Bridge,
    pub replay: Replay,
    waiting: Waiting,
    haystacks: Haystacks,
    unseen_classes: Vec<UnseenClass>,
    pub log: Log,
    pub known: Known,
    /// Is set if the code is to declare nothing.
    pub outline: Option<Outline>,
    /// Whether the host is a sample that stands for many.
    is_sample: bool,
    is_typical: bool,
    hazards: Option<RefCell<hazards::Hazards>>,
    attribute_values: KeptValues,
    steps: u64,
    nesting: u32,
}

/// What takes effect after the classes have run.
#[derive(Default)]
struct Waiting {
    collections: Vec<Collection>,
    overrides: Vec<Override>,
    relationships: Vec<Relationship>,
    /// For each array in `before` or `notify`.
    siblings: HashMap<(ResourceId, Key), Siblings>,
}

/// Where an attribute is written, and all resources of that statement.
type Siblings = (Span, Arc<[ResourceId]>);

/// What the catalog reports besides its resources.
#[derive(Default)]
pub(crate) struct Log {
    node_block: Option<String>,
    classes: Vec<ResourceId>,
    pub lookups: Vec<(Lookup, ConditionId)>,
    pub notices: Vec<(Value, ConditionId)>,
    gaps: Vec<(OpaquePlace, ResourceId, ConditionId)>,
    pub has_unseen_reader: bool,
    pub unseen_paths: Vec<Value>,
    pub concealed: Vec<Value>,
    pub ruby_inputs: Vec<Value>,
    assumed_types: Vec<AssumedType>,
    /// The opaque results of operations that may fail.
    pub checks: Vec<Value>,
    blind_spots: Vec<BlindSpot>,
    possible_errors: Diagnostics,
    tolerated_errors: Diagnostics,
    has_failed_statement: bool,
    excused_errors: Diagnostics,
    entered: HashSet<Span>,
    pub bounds: Bounds,
    pub reads: Reads,
    /// Those outside classes, defined types and lambdas.
    pub assignments: Vec<(Key, Span)>,
    /// Those that have no effect, because the host brings the variable.
    overruled: Vec<(Key, Value, ConditionId)>,
    missing_modules: BTreeSet<String>,
}

/// What this evaluation has already asked the environment and the host, so that it needs no lock.
#[derive(Default)]
pub(crate) struct Known {
    definitions: HashMap<Key, Option<Arc<Definition>>>,
    resource_types: HashMap<Key, Option<ResourceType>>,
    pub functions: HashMap<Key, Callee>,
    #[expect(clippy::option_option, reason = "the outer one says whether it is known")]
    pub stdlib_version: Option<Option<u32>>,
    /// By the address of each, which the environment keeps alive.
    checked_types: HashSet<usize>,
    types: HashMap<ArcStr, Arc<TypeInfo>>,
    patterns: HashMap<ArcStr, Pattern>,
    pub facts: HashMap<Key, Option<Value>>,
}

impl<'e> Evaluator<'e> {
    pub(crate) fn new(
        environment: &'e Environment,
        host: &'e mut dyn Host,
        explains: bool,
    ) -> Self {
        Self {
            environment,
            is_sample: host.is_sample() && !host.is_typical(),
            is_typical: host.is_typical(),
            hazards: host.notes_hazards().then(RefCell::default),
            host,
            scopes: Scopes::new(),
            resources: Resources::new(),
            conditions: Conditions::new(),
            exits: Vec::new(),
            rendered: Default::default(),
            spare_text: Text::default(),
            provenance: Provenance::new(explains),
            texts: Texts::new(explains),
            bridge: Bridge::default(),
            replay: Replay::default(),
            waiting: Waiting::default(),
            haystacks: Haystacks::default(),
            unseen_classes: Vec::new(),
            log: Log::default(),
            known: Known::default(),
            outline: None,
            attribute_values: KeptValues::default(),
            steps: 0,
            nesting: 0,
        }
    }

    pub(crate) fn compile(mut self) -> Result<Catalog, Diagnostics> {
        let outcome = self.run();
        self.into_result(outcome)
    }

    fn into_result(self, outcome: Outcome<()>) -> Result<Catalog, Diagnostics> {
        match outcome {
            Ok(()) => {
                self.note_sizes();
                Ok(self.into_catalog())
            }
            Err(stop) => Err(stop.into_diagnostic().into()),
        }
    }

    fn check_settings(&mut self) -> Outcome<()> {
        let layout = &self.environment.layout;
        if let Some(refusal) = &layout.refusal {
            return Err(Box::new(refusal.clone()).into());
        }
        for (name, value) in &layout.untried_settings {
            let reason = format!("Strata does not try the `{name}` of environment.conf");
            self.log.checks.push(crate::opaque::value(&reason, &[&Value::string(value)]));
        }
        Ok(())
    }

    fn run(&mut self) -> Outcome<()> {
        self.check_settings()?;
        let main = self.environment.main()?;
        self.reserve();
        self.log.reads.extend(&main.reads);
        // Unlike a body, the main manifest cannot `return`.
        for statement in main.statements() {
            self.run_statement(statement)?;
        }
        self.run_node(main).or_else(|stop| self.tolerate(stop).map(drop))?;
        self.declare_classified()?;
        for _ in 0..=MAX_ROUNDS {
            let has_collected = self.run_collections()?;
            if !self.run_new_bodies()? && !has_collected {
                return self.finish().or_else(|stop| self.tolerate(stop).map(drop));
            }
        }
        let message =
            format!("defined types declare each other more than {MAX_ROUNDS} times in a row");
        Err(Stop::limit(self.resources.last_span(), message))
    }

    /// Returns an opaque value with the reason, if a name or a path belongs to a module that is not installed.
    pub(crate) fn missing_module(&mut self, name: &str) -> Option<Value> {
        if !self.environment.layout.lacks_modules() && !self.is_sample && !self.is_typical {
            return None;
        }
        let module = module_of(name);
        if !self.environment.is_missing(module, &mut self.log.reads) && !self.is_unlisted(module) {
            return None;
        }
        self.stop_recording();
        self.log.missing_modules.insert(module.to_owned());
        let reason = crate::opaque::not_installed(module);
        Some(crate::opaque::value(&reason, &[&Value::string(name)]))
    }

    /// Notes a place that may declare resources which the catalog lacks.
    pub(crate) fn add_gap(&mut self, cause: Value, span: Span) {
        self.push_gap(OpaquePlace::new(cause, span));
    }

    /// Notes a place that may read any key.
    pub(crate) fn add_unseen_lookup(&mut self, cause: Value, span: Span) {
        self.log.blind_spots.push(BlindSpot::new(cause, Range::Keys, span));
    }

    /// Notes a place that may read any template or file.
    pub(crate) fn add_unseen_file(&mut self, cause: Value, span: Span) {
        self.log.blind_spots.push(BlindSpot::new(cause, Range::Files, span));
    }

    /// Notes a place that may run any code of the site.
    pub(crate) fn add_unseen_code(&mut self, cause: Value, span: Span) {
        self.log.blind_spots.push(BlindSpot::new(cause, Range::Code, span));
    }

    /// Notes that the latest blind spot can only lead to what this opaque value names.
    pub(crate) fn narrow_blind_spot(&mut self, name: &Value) {
        // The start of a secret name counts as empty.
        let start = |it: &Value| forms::known_start(&it.reveal(UNKNOWN)).to_owned();
        if let Some(spot) = self.log.blind_spots.last_mut() {
            spot.starts = Some(self.log.bounds.leaves(name).iter().map(start).collect());
        }
    }

    fn push_gap(&mut self, gap: OpaquePlace) {
        self.log.gaps.push((gap, self.scopes.current().resource, self.conditions.current));
    }

    /// Like [`Self::add_gap`], if they may have any type. Then no resource is certain to be absent.
    pub(crate) fn add_wide_gap(&mut self, cause: Value, span: Span) {
        self.resources.unseen.get_or_insert_with(|| cause.clone());
        self.add_gap(cause, span);
    }
}
