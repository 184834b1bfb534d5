//! Seeded runs of the laws that the fuzz target `site` shares.

pub(crate) mod catalogs;
mod sites;

use proptest::prelude::*;
use proptest::test_runner::Config;

proptest! {
    #![proptest_config(Config { cases: strata_testing::cases(256), failure_persistence: None, max_shrink_iters: 0, ..Config::default() })]

    #[test]
    fn answers_equal_lookups(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::answers_equal_lookups(&choices);
    }

    #[test]
    fn failures_are_reported(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::failures_are_reported(&choices);
    }

    #[test]
    fn dead_values_change_nothing(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::dead_values_change_nothing(&choices);
    }

    #[test]
    fn rows_equal_lookups(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::fleet::rows_equal_lookups(&choices);
    }

    #[test]
    fn diffs_equal_lookups(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::fleet::diffs_equal_lookups(&choices);
    }

    #[test]
    fn hosts_differ_as_fleets_do(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::fleet::hosts_differ_as_fleets_do(&choices);
    }

    #[test]
    fn fates_equal_explanations(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::fleet::fates_equal_explanations(&choices);
    }

    #[test]
    fn a_cut_keeps_causes_failures_and_removals(choices in prop::collection::vec(any::<u8>(), 6..50)) {
        sites::layout::a_cut_keeps_causes_failures_and_removals(&choices);
    }

    #[test]
    fn a_whole_layout_has_all_of_the_json(choices in prop::collection::vec(any::<u8>(), 4..30)) {
        sites::layout::a_whole_layout_has_all_of_the_json(&choices);
    }

    #[test]
    fn spelling_keeps_secrets(choices in prop::collection::vec(any::<u8>(), 200)) {
        sites::spelling::spelling_keeps_secrets(&choices);
    }

    #[test]
    fn tests_equal_lookups(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::fleet::tests_equal_lookups(&choices);
    }
}

proptest! {
    // The length chooses between a project and a document.
    #![proptest_config(Config { cases: strata_testing::cases(80), failure_persistence: None, max_shrink_iters: 0, ..Config::default() })]
}

proptest! {
    // Each case lints a site many times.
    #![proptest_config(Config { cases: strata_testing::cases(20), failure_persistence: None, max_shrink_iters: 0, ..Config::default() })]

    #[test]
    fn files_get_their_share_of_lint(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::files_get_their_share_of_lint(&choices);
    }

    #[test]
    fn edits_equal_new_sites(choices in prop::collection::vec(any::<u8>(), 300)) {
        sites::edits_equal_new_sites(&choices);
    }
}

proptest! {
    // Each case compiles about 150 catalogs.
    #![proptest_config(Config { cases: strata_testing::cases(40), failure_persistence: None, max_shrink_iters: 0, ..Config::default() })]

    #[test]
    fn diffs_of_samples_hold_for_all_that_fit(choices in prop::collection::vec(any::<u8>(), 70)) {
        sites::samples::diffs_hold_for_all_that_fit(&choices);
    }
}
