//! Operating systems and their releases, as people write them.

use std::fmt;

use strata_site::model::sample::systems::family_of;

/// An operating system with its release.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct System {
    /// As in `os.name`.
    pub(super) name: &'static str,
    /// As in `os.release.major`. For macOS, it is the version of the product.
    pub(super) release: String,
}

/// Each system that has typical facts, with its usual release and the words that stand for it.
/// The first of a family is its usual member.
const SYSTEMS: [(&str, &str, &[&str]); 14] = [
    ("Debian", "12", &["debian"]),
    ("Ubuntu", "24.04", &["ubuntu"]),
    ("RedHat", "9", &["redhat", "rhel", "el"]),
    ("Rocky", "9", &["rocky"]),
    ("AlmaLinux", "9", &["almalinux", "alma"]),
    ("CentOS", "9", &["centos"]),
    ("OracleLinux", "9", &["oraclelinux"]),
    ("Fedora", "42", &["fedora"]),
    ("Amazon", "2023", &["amazonlinux"]),
    ("SLES", "15", &["sles", "suse"]),
    ("openSUSE", "15", &["opensuse"]),
    ("FreeBSD", "14", &["freebsd"]),
    ("Darwin", "15", &["darwin", "macos", "osx"]),
    ("windows", "2022", &["windows", "win"]),
];

const CODENAMES: [(&str, &str, &str); 13] = [
    ("jessie", "Debian", "8"),
    ("stretch", "Debian", "9"),
    ("buster", "Debian", "10"),
    ("bullseye", "Debian", "11"),
    ("bookworm", "Debian", "12"),
    ("trixie", "Debian", "13"),
    ("trusty", "Ubuntu", "14.04"),
    ("xenial", "Ubuntu", "16.04"),
    ("bionic", "Ubuntu", "18.04"),
    ("focal", "Ubuntu", "20.04"),
    ("jammy", "Ubuntu", "22.04"),
    ("noble", "Ubuntu", "24.04"),
    ("resolute", "Ubuntu", "26.04"),
];

/// A system that a text names, with its release if the text has that too.
pub(super) type Mention = (&'static str, Option<String>);

impl System {
    /// Reads a name such as `Debian 13`, `Ubuntu-22.04-64`, `bookworm` or `macOS`.
    pub fn parse(text: &str) -> Option<Self> {
        Self::mentioned(mentions(text).first()?)
    }

    fn mentioned((name, release): &Mention) -> Option<Self> {
        Some(Self::named(name)?.with_release(release.as_deref()))
    }

    /// Takes a value of `os.name`, and gives it its usual release.
    pub(super) fn named(name: &str) -> Option<Self> {
        Self::all().find(|system| system.name.eq_ignore_ascii_case(name))
    }

    pub(super) fn all() -> impl Iterator<Item = Self> {
        SYSTEMS.iter().map(|&(name, release, _)| Self { name, release: release.to_owned() })
    }

    pub(super) fn with_release(self, release: Option<&str>) -> Self {
        Self { release: release.map_or(self.release, str::to_owned), ..self }
    }

    pub(crate) fn family(&self) -> &'static str {
        family_of(self.name).map_or(self.name, |(family, _)| family)
    }

    pub(super) fn kernel(&self) -> &'static str {
        family_of(self.name).map_or(self.name, |(_, kernel)| kernel)
    }

    pub(super) fn codename(&self) -> Option<&'static str> {
        let mut all = CODENAMES.into_iter();
        let own = all.find(|(_, name, release)| *name == self.name && *release == self.release);
        own.map(|(codename, ..)| codename)
    }

    /// Lists the systems that a text names, without repeats.
    pub(crate) fn named_in(text: &str) -> Vec<Self> {
        let mut all = Vec::new();
        for system in mentions(text).iter().filter_map(Self::mentioned) {
            if !all.contains(&system) {
                all.push(system);
            }
        }
        all
    }
}

impl fmt::Display for System {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match self.name {
            "Darwin" => "macOS",
            "windows" => "Windows",
            name => name,
        };
        write!(f, "{name} {}", self.release)
    }
}

/// Finds the systems in a path, a name or code.
pub(super) fn mentions(text: &str) -> Vec<Mention> {
    let mut all = Vec::new();
    let mut rest = text;
    while let Some(start) = rest.find(|c: char| c.is_ascii_alphabetic()) {
        let length = rest[start..].bytes().take_while(u8::is_ascii_alphabetic).count();
        let word = &rest[start..start + length];
        rest = &rest[start + length..];
        let is_word = |other: &&str| other.eq_ignore_ascii_case(word);
        if let Some((_, name, release)) = CODENAMES.iter().find(|codename| is_word(&codename.0)) {
            all.push((*name, Some((*release).to_owned())));
        } else if let Some((name, ..)) = SYSTEMS.iter().find(|system| system.2.iter().any(is_word))
        {
            let release = release_at(name, rest);
            if release.is_some() || word != "el" {
                all.push((*name, release));
            }
        }
    }
    all
}

/// Reads the release that follows a name, as in `-9.4`, `_2204` or ` Server 2019`.
fn release_at(name: &str, text: &str) -> Option<String> {
    const SEPARATORS: [char; 4] = [' ', '-', '_', '/'];
    let text = text.trim_start_matches(SEPARATORS).trim_start_matches("Server");
    let text = text.trim_start_matches(SEPARATORS);
    let digits = text.split(|c: char| !c.is_ascii_digit()).next()?;
    let number = |length| digits.get(..length)?.parse::<u32>().ok();
    // The number of a host, as in `debian01`, is not a release.
    let major = match name {
        "Ubuntu" => number(2).filter(|year| (12..40).contains(year)),
        "Darwin" if text.starts_with("10.15") || digits == "1015" => return Some("10.15".into()),
        "Darwin" => number(2).filter(|major| (11..40).contains(major)),
        "windows" => {
            let server = number(4).filter(|year| (2008..2040).contains(year));
            server.or(number(2).filter(|major| matches!(major, 10 | 11)))
        }
        _ if digits.starts_with('0') => None,
        "Fedora" | "Amazon" => number(digits.len()),
        _ => number(digits.len()).filter(|major| (5..20).contains(major)),
    }?;
    Some(if name == "Ubuntu" { format!("{major}.04") } else { major.to_string() })
}

#[cfg(test)]
mod tests {
    use super::System;

    #[test]
    fn a_system_has_many_spellings() {
        for (text, wanted) in [
            ("Debian 13", "Debian 13"),
            ("os/bullseye.yaml", "Debian 11"),
            ("debian01", "Debian 12"),
            ("ubuntu_2204", "Ubuntu 22.04"),
            ("CentOS-7.0-64", "CentOS 7"),
            ("el8", "RedHat 8"),
            ("Windows_Server-2019-64", "Windows 2019"),
            ("macOS", "macOS 15"),
        ] {
            assert_eq!(System::parse(text).unwrap().to_string(), wanted);
        }
        assert_eq!(System::parse("Plan 9"), None);
    }
}
