//! Fuzzes the answers for a whole site against lookups for each host.
#![no_main]

#[path = "../../crates/strata-kind-puppet/tests/it/laws/sites/mod.rs"]
mod laws;
#[path = "../../crates/strata-kind-project/tests/it/laws/mod.rs"]
mod layered;

libfuzzer_sys::fuzz_target!(|choices: &[u8]| {
    laws::answers_equal_lookups(choices);
    laws::dead_values_change_nothing(choices);
    laws::failures_are_reported(choices);
    laws::files_get_their_share_of_lint(choices);
    laws::edits_equal_new_sites(choices);
    laws::fleet::rows_equal_lookups(choices);
    laws::fleet::diffs_equal_lookups(choices);
    laws::fleet::hosts_differ_as_fleets_do(choices);
    laws::fleet::fates_equal_explanations(choices);
    laws::fleet::tests_equal_lookups(choices);
    laws::layout::a_cut_keeps_causes_failures_and_removals(choices);
    laws::layout::a_whole_layout_has_all_of_the_json(choices);
    laws::samples::diffs_hold_for_all_that_fit(choices);
    laws::spelling::spelling_keeps_secrets(choices);
    layered::rows_equal_own_values(choices);
    layered::diffs_equal_own_results(choices);
    layered::dead_values_change_nothing(choices);
});
