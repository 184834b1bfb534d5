//!
//! `#[deprecated]` has no effect on a re-export, so these names are aliases where they can be.

#![expect(missing_docs, reason = "each note names the item that has the documentation")]

#[deprecated(note = "use `strata_go::calendar::Date`")]
pub type Date = strata_go::calendar::Date;

#[deprecated(note = "use `strata_go::calendar::MONTHS`")]
pub const MONTHS: [&str; 12] = strata_go::calendar::MONTHS;

#[deprecated(note = "use `strata_go::calendar::WEEKDAYS`")]
pub const WEEKDAYS: [&str; 7] = strata_go::calendar::WEEKDAYS;

#[deprecated(note = "use `strata_go::calendar::days_of_month`")]
pub const fn days_of_month(year: i64, month: i64) -> i64 {
    strata_go::calendar::days_of_month(year, month)
}
