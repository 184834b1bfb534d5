//! A plan changes nothing, and reports exactly what the run then does.

use proptest::collection::vec;
use proptest::prelude::*;
use serde_json::Value as Json;

use super::random::{self, compile, config, declaration};
use crate::harness::Run;

proptest! {
    #![proptest_config(config())]

    #[test]
    fn a_plan_is_true(root in random::root(), resources in vec(declaration(), 1..12)) {
        let host = random::host(&root);
        compile(&host, &resources);
        let before = host.snapshot("/");
        let plan = host.strata(&["plan", "source", "--format", "json", "--diff", "all"]);
        prop_assert_eq!(&host.snapshot("/"), &before);
        let run = host.strata(&["apply", "source", "--format", "json", "--diff", "all"]);
        if run.stderr.contains("resource-conflict") {
            prop_assert_eq!((plan.status, run.status, host.snapshot("/")), (2, 2, before));
            return Ok(());
        }
        let (planned, done) = (events(&plan), events(&run));
        let turns = planned.iter().filter(|event| event["recheck"] != true);
        prop_assert_eq!(turns.count(), resources.len(), "{}", plan);
        prop_assert_eq!(planned, done);
        let has_work = run.status == 0 && !run.ids("changed").is_empty();
        prop_assert_eq!(plan.status, if has_work { 4 } else { run.status });
    }
}

fn events(run: &Run) -> Vec<Json> {
    let mut events = run.events();
    for event in &mut events {
        event["seconds"].take();
        if event["skipped"] == true {
            // It names the same resource as `because`, in the tense of a plan or of a run.
            event["messages"][0].take();
        }
    }
    events
}
