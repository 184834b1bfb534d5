//! Points in time.

use std::cmp::Ordering;
use std::fmt::Write as _;

use strata_go::calendar::Date;
use strata_value::Value;

use super::zone::Zone;
use super::{as_time_text, layout, time_of_text};

/// An instant and the time zone used to display it.
#[derive(Clone, Debug)]
pub(crate) struct Time {
    /// Seconds since the Unix epoch.
    pub(crate) seconds: i64,
    pub(crate) nanos: u32,
    pub(crate) zone: Zone,
}

const RFC3339_WITH_SECONDS: &str = "2006-01-02T15:04:05.999999999Z07:00:00";

const SECOND: i64 = 1_000_000_000;

/// January 1 of the year 1, in Unix seconds.
const YEAR_ONE: i64 = -62_135_596_800;

pub(crate) fn as_time(value: &Value) -> Option<Time> {
    as_time_text(value).and_then(Time::of_text)
}

pub(crate) fn time(time: &Time) -> Value {
    // Some historical offsets are not whole minutes.
    let seconds = time.zone.at(time.seconds).0 % 60 != 0;
    let layout = if seconds { RFC3339_WITH_SECONDS } else { layout::RFC3339_NANO };
    let mut text = layout::format(layout, time);
    if time.zone != Zone::Utc && !time.zone.name().is_empty() {
        let _never_fails = write!(text, "[{}]", time.zone.name());
    }
    time_of_text(&text)
}

impl Time {
    /// Parses the [capsule data](crate::value) of a time.
    pub(crate) fn of_text(text: &str) -> Option<Self> {
        let (text, zone) = match text.strip_suffix(']').and_then(|text| text.split_once('[')) {
            Some((text, zone)) => (text, Some(zone)),
            None => (text, None),
        };
        let mut time = layout::parse(layout::RFC3339, text, &Zone::Utc)
            .or_else(|_| layout::parse(RFC3339_WITH_SECONDS, text, &Zone::Utc))
            .ok()?;
        if let Some(name) = zone {
            let (offset, _) = time.zone.at(time.seconds);
            time.zone =
                Zone::from_name(name).unwrap_or_else(|_| Zone::Fixed(offset, name.to_owned()));
        }
        Some(time)
    }

    /// Converts nanoseconds since the Unix epoch to a UTC time.
    pub(crate) fn from_nanoseconds(nanoseconds: i128) -> Self {
        let seconds = nanoseconds.div_euclid(i128::from(SECOND));
        let seconds = i64::try_from(seconds).unwrap_or(i64::MAX / SECOND);
        let nanos = nanoseconds.rem_euclid(i128::from(SECOND)) as u32;
        Self { seconds, nanos, zone: Zone::Utc }
    }

    /// Returns the local date and time.
    pub(crate) fn civil(&self) -> Civil {
        let (offset, _) = self.zone.at(self.seconds);
        Civil::from_seconds(self.seconds.saturating_add(i64::from(offset)))
    }

    pub(crate) fn in_zone(&self, zone: Zone) -> Self {
        Self { zone, ..*self }
    }

    pub(crate) fn cmp_instant(&self, other: &Self) -> Ordering {
        (self.seconds, self.nanos).cmp(&(other.seconds, other.nanos))
    }

    pub(crate) fn plus(&self, nanoseconds: i64) -> Self {
        let nanos = i64::from(self.nanos) + nanoseconds.rem_euclid(SECOND);
        let seconds = self.seconds.saturating_add(nanoseconds.div_euclid(SECOND));
        let seconds = seconds.saturating_add(nanos / SECOND);
        let nanos = u32::try_from(nanos % SECOND).unwrap_or(0);
        Self { seconds, nanos, zone: self.zone.clone() }
    }

    /// Returns the difference in nanoseconds, saturating on overflow.
    pub(crate) fn since(&self, other: &Self) -> i64 {
        let nanos =
            |time: &Self| i128::from(time.seconds) * i128::from(SECOND) + i128::from(time.nanos);
        let between = nanos(self) - nanos(other);
        between.clamp(i128::from(i64::MIN), i128::from(i64::MAX)) as i64
    }

    /// Keeps the local time of day.
    pub(crate) fn plus_date(&self, years: i64, months: i64, days: i64) -> Self {
        // Clamp to avoid overflow.
        let near = |n: i64| n.clamp(-1_000_000_000, 1_000_000_000);
        let civil = self.civil();
        let moved = Civil {
            year: civil.year.saturating_add(near(years)),
            month: civil.month.saturating_add(near(months)),
            day: civil.day.saturating_add(near(days)),
            ..civil
        };
        let seconds = self.zone.instant(moved.seconds());
        Self { seconds, nanos: self.nanos, zone: self.zone.clone() }
    }

    /// Whether this is Go's zero time, which means "unset".
    pub(crate) const fn is_zero(&self) -> bool {
        self.seconds == YEAR_ONE && self.nanos == 0
    }

    /// Returns the nanoseconds since the zero time, modulo `of`.
    pub(crate) fn remainder(&self, of: i64) -> i64 {
        let since = i128::from(self.seconds.saturating_sub(YEAR_ONE)) * i128::from(SECOND)
            + i128::from(self.nanos);
        since.rem_euclid(i128::from(of.max(1))) as i64
    }

    /// Wraps on overflow.
    pub(crate) fn unix_nanoseconds(&self) -> i64 {
        self.seconds.wrapping_mul(SECOND).wrapping_add(i64::from(self.nanos))
    }
}

/// A date and time without a time zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Civil {
    pub(crate) year: i64,
    pub(crate) month: i64,
    pub(crate) day: i64,
    pub(crate) hour: i64,
    pub(crate) minute: i64,
    pub(crate) second: i64,
}

const DAY: i64 = 86_400;

impl Civil {
    /// Converts seconds since the Unix epoch.
    pub(crate) const fn from_seconds(seconds: i64) -> Self {
        let of_day = seconds.rem_euclid(DAY);
        let Date { year, month, day } = Date::of_days(seconds.div_euclid(DAY));
        Self {
            year,
            month,
            day,
            hour: of_day / 3600,
            minute: of_day / 60 % 60,
            second: of_day % 60,
        }
    }

    /// Returns seconds since the Unix epoch. Out-of-range months and days carry over.
    pub(crate) const fn seconds(&self) -> i64 {
        let months = self.month.saturating_sub(1);
        let year = self.year.saturating_add(months.div_euclid(12));
        let days = Date { year, month: months.rem_euclid(12) + 1, day: self.day }.days();
        days.saturating_mul(DAY).saturating_add(self.hour * 3600 + self.minute * 60 + self.second)
    }

    /// January 1 is day 1.
    pub(crate) const fn day_of_year(&self) -> i64 {
        self.date().days() - Date { month: 1, day: 1, ..self.date() }.days() + 1
    }

    /// Sunday is 0.
    pub(crate) const fn weekday(&self) -> i64 {
        self.date().weekday()
    }

    const fn date(&self) -> Date {
        Date { year: self.year, month: self.month, day: self.day }
    }
}
