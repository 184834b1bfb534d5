//! The properties of a `sysctl`.

use super::Desired;
use super::claims::{Assignment, Claims, Declared, Thing};
use super::line::single_line;
use crate::properties::Properties;
use crate::secret::Text;

/// Sorts after the files of packages, and before the link to `/etc/sysctl.conf`.
pub(crate) const FILE: &str = "/etc/sysctl.d/99-strata.conf";

pub(crate) struct Sysctl {
    pub(crate) name: String,
    /// With single spaces. `None` if the setting is to be absent.
    pub(crate) value: Option<Text>,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("provider", &[("linux", ())]);
    p.require("name");
    p.require_public("name");
    let name = p.string("name");
    if name.as_deref().is_some_and(|name| !is_name(name)) {
        let help = "name one key without patterns, for example `net.ipv4.ip_forward`";
        p.invalid("name", "`name` is not a valid kernel parameter", help);
    }
    if p.value("value").is_some_and(|value| value.as_bool().is_some()) {
        p.invalid("value", "`value` must be a string or a number", "write 1 or 0");
    }
    let value = single_line(p, "value").map(|it| Text::new(normalize(&it), p.is_secret("value")));
    let is_present = p.is_present();
    if is_present {
        p.require("value");
    }
    Box::new(Sysctl { name: name.unwrap_or_default(), value: value.filter(|_| is_present) })
}

impl Declared for Sysctl {
    fn claims(&self) -> Claims {
        let assignment = Assignment {
            key: vec![FILE.to_owned(), key_path(&self.name)],
            value: self.value.as_ref().map(|value| value.reveal().to_owned()),
        };
        Claims { sets: Some(assignment), ..Claims::default() }.needing([Thing::Path(FILE.into())])
    }
}

/// Returns the path of a key below `/proc/sys`.
///
/// If the first separator is a dot, dots and slashes trade places (`sysctl.d(5)`). So
/// `net.ipv4.conf.eth0/2.forwarding` is `net/ipv4/conf/eth0.2/forwarding`.
pub(crate) fn key_path(name: &str) -> String {
    if name.matches(['.', '/']).next() == Some("/") {
        return name.to_owned();
    }
    let swap = |c| match c {
        '.' => '/',
        '/' => '.',
        other => other,
    };
    name.chars().map(swap).collect()
}

/// The kernel prints tabs between the numbers of a value, and accepts any white space.
pub(crate) fn normalize(value: &str) -> String {
    value.split_ascii_whitespace().collect::<Vec<_>>().join(" ")
}

fn is_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.contains(['.', '/'])
        && name.chars().all(|c| c.is_ascii_graphic() && !"=*?[\\".contains(c))
        && key_path(name).split('/').all(|part| !matches!(part, "" | "." | ".."))
}
