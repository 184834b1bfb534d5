//! Seeded runs of the laws that the fuzz target `site` shares.

mod laws;

use proptest::prelude::*;
use proptest::test_runner::Config;

proptest! {
    #![proptest_config(Config { cases: strata_testing::cases(256), failure_persistence: None, max_shrink_iters: 0, ..Config::default() })]

    #[test]
    fn layered_rows_equal_own_values(choices in prop::collection::vec(any::<u8>(), 80..82)) {
        laws::rows_equal_own_values(&choices);
    }

    #[test]
    fn layered_diffs_equal_own_results(choices in prop::collection::vec(any::<u8>(), 80..82)) {
        laws::diffs_equal_own_results(&choices);
    }

    #[test]
    fn layered_dead_values_change_nothing(choices in prop::collection::vec(any::<u8>(), 80..82)) {
        laws::dead_values_change_nothing(&choices);
    }
}
