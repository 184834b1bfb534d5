//! Versions and their constraints, by the rules of hashicorp/go-version, which OpenTofu and Terragrunt use.

use std::cmp::Ordering;

/// A version such as `v1.2`, `1.2.3-beta.1` or `1.2.3+build`. The build does not count.
struct Version<'v> {
    /// As they are written. Missing ones count as 0.
    numbers: Vec<u64>,
    /// Empty for a release.
    prerelease: &'v str,
}

/// Whether a version fits all conditions of a constraint, such as `>= 1.2, < 3`.
pub(crate) fn allows_all(constraint: &str, version: &str) -> bool {
    constraint.split(',').all(|condition| allows(condition, version))
}

/// Picks the version of a module to install. An empty constraint allows any release, and only its own name a prerelease.
pub(crate) fn highest_fitting<'v>(constraint: &str, versions: &'v [String]) -> Option<&'v String> {
    let mut highest: Option<(Version<'_>, &String)> = None;
    for text in versions {
        let Some(version) = Version::parse(text) else { continue };
        let may_install = version.prerelease.is_empty() || is_named_in(constraint, text);
        let fits = constraint.is_empty() || allows_all(constraint, text);
        let is_higher = highest.as_ref().is_none_or(|(other, _)| version.compare(other).is_gt());
        if may_install && fits && is_higher {
            highest = Some((version, text));
        }
    }
    highest.map(|(_, text)| text)
}

/// Whether a constraint asks for exactly this version.
fn is_named_in(constraint: &str, version: &str) -> bool {
    let mut conditions = constraint.split(',');
    conditions.any(|condition| matches!(split(condition).0, "" | "=") && allows(condition, version))
}

/// Returns the operator of a condition, and its version.
fn split(condition: &str) -> (&str, &str) {
    let condition = condition.trim();
    let bound = condition.trim_start_matches(['=', '!', '<', '>', '~']);
    (&condition[..condition.len() - bound.len()], bound.trim())
}

fn allows(condition: &str, version: &str) -> bool {
    let (operator, bound) = split(condition);
    let (Some(bound), Some(own)) = (Version::parse(bound), Version::parse(version)) else {
        return false;
    };
    let order = own.compare(&bound);
    // A prerelease is in a range only if the bound is a prerelease of the same version.
    let may_be_in_range = own.prerelease.is_empty()
        || !bound.prerelease.is_empty() && own.compare_numbers(&bound).is_eq();
    match operator {
        "" | "=" => order.is_eq(),
        "!=" => order.is_ne(),
        _ if !may_be_in_range => false,
        ">" => order.is_gt(),
        ">=" => order.is_ge(),
        "<" => order.is_lt(),
        "<=" => order.is_le(),
        "~>" => {
            // Only the last number of the bound may grow. So `~> 1` allows 2.0.0 too.
            let mut fixed = 0..bound.numbers.len() - 1;
            order.is_ge()
                && own.prerelease.is_empty() == bound.prerelease.is_empty()
                && fixed.all(|at| own.number(at) == bound.number(at))
        }
        _ => false,
    }
}

impl<'v> Version<'v> {
    fn parse(text: &'v str) -> Option<Self> {
        let text = text.trim_prefix('v');
        let (text, _build) = text.split_once('+').unwrap_or((text, ""));
        let end = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
        let (numbers, prerelease) = text.split_at(end);
        let numbers =
            numbers.split('.').map(|number| number.parse().ok()).collect::<Option<_>>()?;
        Some(Self { numbers, prerelease: prerelease.trim_prefix('-') })
    }

    fn number(&self, position: usize) -> u64 {
        self.numbers.get(position).copied().unwrap_or(0)
    }

    fn compare_numbers(&self, other: &Self) -> Ordering {
        let positions = 0..self.numbers.len().max(other.numbers.len());
        positions.clone().map(|at| self.number(at)).cmp(positions.map(|at| other.number(at)))
    }

    /// A release is higher than its prereleases. In those, a word is higher than a number.
    fn compare(&self, other: &Self) -> Ordering {
        self.compare_numbers(other)
            .then(self.prerelease.is_empty().cmp(&other.prerelease.is_empty()))
            .then_with(|| self.identifiers().cmp(other.identifiers()))
    }

    /// `Ok` sorts before `Err`.
    fn identifiers(&self) -> impl Iterator<Item = Result<u64, &str>> {
        self.prerelease.split('.').map(|part| part.parse().or(Err(part)))
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn constraints_follow_go_version() {
        for (condition, fits, misses) in [
            ("5.1.0", "5.1.0", "5.1.1"),
            ("= v5.1", "5.1.0", "5.2.0"),
            ("~> 5.1", "5.9.3", "6.0.0"),
            ("~> 5.1.2", "5.1.10", "5.2.0"),
            ("~> 5", "6.4.0", "4.9.0"),
            (">= 1.2", "1.10.0", "2.0.0-beta"),
            (">= 1.2", "1.2.0+build", "1.1.9.9"),
            ("2.0.0-beta", "2.0.0-beta", "2.0.0"),
            ("> 2.0.0-rc.2", "2.0.0-rc.10", "2.0.0-rc.1"),
        ] {
            assert!(super::allows(condition, fits), "{condition}");
            assert!(!super::allows(condition, misses), "{condition}");
        }
    }
}
