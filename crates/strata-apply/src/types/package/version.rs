//! Versions, which all three package managers write as `[EPOCH:]VERSION[-REVISION]`.

/// An epoch or revision that `wanted` leaves out matches any.
pub(super) fn matches(wanted: &str, version: &str) -> bool {
    let (epoch, version) = version.split_once(':').unwrap_or(("0", version));
    let (wanted_epoch, wanted) = wanted.split_once(':').unwrap_or((epoch, wanted));
    // The revision starts at the last hyphen (`deb-version(7)`).
    let upstream = version.rsplit_once('-').map_or(version, |(upstream, _)| upstream);
    wanted_epoch == epoch && (wanted == version || wanted == upstream)
}

/// Compares the parts that `wanted` has, as `rpm-version(7)` describes under "Comparing".
pub(super) fn is_older_rpm(wanted: &str, version: &str) -> bool {
    let (epoch, version) = version.split_once(':').unwrap_or(("0", version));
    let (wanted_epoch, wanted) = wanted.split_once(':').unwrap_or((epoch, wanted));
    let parts =
        [(wanted_epoch, epoch)].into_iter().chain(wanted.split('-').zip(version.split('-')));
    let mut parts = parts.map(|(a, b)| (segments(a), segments(b)));
    parts.find(|(a, b)| a != b).is_some_and(|(a, b)| a < b)
}

/// From oldest to newest.
#[derive(PartialEq, PartialOrd)]
enum Segment<'a> {
    Tilde,
    End,
    Caret,
    Letters(&'a [u8]),
    /// The length and the digits, without leading zeros.
    Number(usize, &'a [u8]),
}

fn segments(text: &str) -> Vec<Segment<'_>> {
    let classes = [u8::is_ascii_digit, u8::is_ascii_alphabetic];
    let runs = text.as_bytes().chunk_by(|a, b| classes.iter().any(|is| is(a) && is(b)));
    let segments = runs.filter_map(|run| match run[0] {
        b'~' => Some(Segment::Tilde),
        b'^' => Some(Segment::Caret),
        b'0'..=b'9' => {
            let zeros = run.iter().take_while(|digit| **digit == b'0').count();
            Some(Segment::Number(run.len() - zeros, &run[zeros..]))
        }
        other => other.is_ascii_alphabetic().then_some(Segment::Letters(run)),
    });
    segments.chain([Segment::End]).collect()
}

#[cfg(test)]
mod tests {
    use super::{is_older_rpm, matches};

    #[test]
    fn only_the_epoch_and_the_revision_are_optional() {
        for wanted in ["3:1.4-a-2", "1.4-a-2", "3:1.4-a", "1.4-a"] {
            assert!(matches(wanted, "3:1.4-a-2"), "{wanted}");
        }
        for wanted in ["1", "1.4", "0:1.4-a-2", "1.4-a-20"] {
            assert!(!matches(wanted, "3:1.4-a-2"), "{wanted}");
        }
        assert!(matches("0:1.0", "1.0"));
    }

    #[test]
    fn rpm_versions_are_ordered() {
        let sorted = ["1~rc1", "1-9", "1-10", "1^git", "1a", "1.009", "1.10"];
        for pair in sorted.windows(2) {
            assert!(is_older_rpm(pair[0], pair[1]) && !is_older_rpm(pair[1], pair[0]), "{pair:?}");
        }
        assert!(is_older_rpm("0:2", "1:0.1") && !is_older_rpm("2", "1:0.1"));
    }
}
