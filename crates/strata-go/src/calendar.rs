//! The proleptic Gregorian calendar, as used by Go's [`time.Date`](https://pkg.go.dev/time#Date).
//!
//! HCL, Expr and Puppet's types each format times differently, but share this day arithmetic. It
//! involves no time zone or clock.

/// The names of the months.
pub const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

/// The names of the days of the week, Sunday first.
pub const WEEKDAYS: [&str; 7] =
    ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"];

/// Days in 400 years, after which the calendar repeats.
const CYCLE: i64 = 146_097;
/// Days from 0000-03-01 to 1970-01-01.
const EPOCH: i64 = 719_468;

/// A date. Months and days are counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Date {
    /// The year. Year 0 is 1 BC.
    pub year: i64,
    /// The month, from 1 to 12.
    pub month: i64,
    /// The day of the month.
    pub day: i64,
}

impl Date {
    /// Returns the date `days` days after 1970-01-01.
    ///
    /// The magnitude of `days` must not exceed `i64::MAX / 4`.
    pub const fn of_days(days: i64) -> Self {
        let days = days + EPOCH;
        let (cycle, of_cycle) = (days.div_euclid(CYCLE), days.rem_euclid(CYCLE));
        // Subtracting the leap days leaves 365 days per year. Years start in March here, so the
        // leap day comes last.
        let year = (of_cycle - of_cycle / 1460 + of_cycle / 36_524 - of_cycle / 146_096) / 365;
        let of_year = of_cycle - (365 * year + year / 4 - year / 100);
        let from_march = (5 * of_year + 2) / 153;
        let day = of_year - (153 * from_march + 2) / 5 + 1;
        let month = (from_march + 2) % 12 + 1;
        Self { year: cycle * 400 + year + (month <= 2) as i64, month, day }
    }

    /// Returns the days since 1970-01-01, saturating on overflow.
    ///
    /// The month must be from 1 to 12. Days past the end of the month carry over.
    pub const fn days(self) -> i64 {
        let year = self.year.saturating_sub((self.month <= 2) as i64);
        let (cycle, of_cycle) = (year.div_euclid(400), year.rem_euclid(400));
        // Starting in March, every five months have 153 days.
        let of_year = (153 * ((self.month + 9) % 12) + 2) / 5 - 1;
        let of_cycle = of_cycle * 365 + of_cycle / 4 - of_cycle / 100;
        cycle
            .saturating_mul(CYCLE)
            .saturating_add(of_cycle + of_year - EPOCH)
            .saturating_add(self.day)
    }

    /// Returns the day of the week. Sunday is 0.
    pub const fn weekday(self) -> i64 {
        // 1970-01-01 was a Thursday.
        (self.days() + 4).rem_euclid(7)
    }

    /// Returns the English name of the month.
    pub const fn month_name(self) -> &'static str {
        MONTHS[(self.month - 1).rem_euclid(12).unsigned_abs() as usize]
    }

    /// Returns the English name of the weekday.
    pub const fn weekday_name(self) -> &'static str {
        WEEKDAYS[self.weekday().unsigned_abs() as usize]
    }
}

/// Returns the number of days in a month.
pub const fn days_of_month(year: i64, month: i64) -> i64 {
    match month {
        2 if year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) => 29,
        2 => 28,
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    }
}

#[cfg(test)]
mod tests {
    use super::{Date, days_of_month};

    const fn date(year: i64, month: i64, day: i64) -> Date {
        Date { year, month, day }
    }

    #[test]
    fn days_and_dates_are_inverse() {
        let mut before = Date::of_days(-1_000_001);
        for days in -1_000_000..1_000_000 {
            let date = Date::of_days(days);
            assert_eq!(date.days(), days);
            let is_next_day = date.day == before.day + 1 && date.month == before.month;
            let ended = before.day == days_of_month(before.year, before.month);
            assert!(is_next_day != ended && (is_next_day || date.day == 1), "{date:?}");
            before = date;
        }
    }

    #[test]
    fn days_are_counted_from_1970() {
        assert_eq!(date(1970, 1, 1).days(), 0);
        assert_eq!(date(2000, 3, 1).days(), 11_017);
        assert_eq!(date(2001, 2, 30).days(), date(2001, 3, 2).days());
        assert_eq!(Date::of_days(-719_528), date(0, 1, 1));
    }

    #[test]
    fn the_week_begins_on_sunday() {
        assert_eq!(date(1970, 1, 1).weekday(), 4);
        assert_eq!(date(2024, 2, 29).weekday(), 4);
        assert_eq!(date(1899, 12, 31).weekday(), 0);
    }
}
