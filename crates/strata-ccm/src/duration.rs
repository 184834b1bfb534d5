//! Choria's duration syntax.
//!
//! This is not Go's `time.ParseDuration`: it adds days, weeks, months and years, and ignores
//! surrounding text (vectors: `ccm/validate`).

const SECOND: f64 = 1e9;
const DAY: f64 = 24.0 * 3600.0 * SECOND;

/// Parses `0`, or sums every number and unit found in `text`.
pub fn nanoseconds(text: &str) -> Option<i64> {
    if text == "0" {
        return Some(0);
    }
    let is_number = |c: char| c.is_ascii_digit() || c == '.';
    let mut total = None;
    let mut rest = text;
    while let Some(start) = rest.find(is_number) {
        let (number, after) = split(&rest[start..], is_number);
        let (unit, after) = split(after, |c| c.is_ascii_alphabetic());
        rest = after;
        if unit.is_empty() {
            continue;
        }
        let length = match unit {
            "ns" => 1.0,
            "us" => 1e3,
            "ms" => 1e6,
            "s" => SECOND,
            "m" => 60.0 * SECOND,
            "h" => 3600.0 * SECOND,
            "d" | "D" => DAY,
            "w" | "W" => 7.0 * DAY,
            "M" => 30.0 * DAY,
            "y" | "Y" => 365.0 * DAY,
            _ => return None,
        };
        total = Some(total.unwrap_or(0.0) + number.parse::<f64>().ok()? * length);
    }
    // Saturates at about 292 years.
    total.map(|nanoseconds| nanoseconds as i64)
}

/// Splits before the first character that fails `belongs`.
fn split(text: &str, belongs: impl Fn(char) -> bool) -> (&str, &str) {
    text.split_at(text.find(|c| !belongs(c)).unwrap_or(text.len()))
}

#[cfg(test)]
mod tests {
    use super::nanoseconds;

    #[test]
    fn valid_and_invalid_durations() {
        assert_eq!(nanoseconds("0"), Some(0));
        assert_eq!(nanoseconds("1h30m"), Some(5_400_000_000_000));
        assert_eq!(nanoseconds("1.5s"), Some(1_500_000_000));
        assert_eq!(nanoseconds("1w"), nanoseconds("7d"));
        for text in ["", "5", "bogus", "1x", "1..5h"] {
            assert_eq!(nanoseconds(text), None, "{text}");
        }
    }
}
