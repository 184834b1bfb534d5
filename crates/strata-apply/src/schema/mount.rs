//! The properties of a `mount`.

use std::path::{Path, PathBuf};

use strata_value::Value;

use super::Desired;
use super::claims::{Claims, Declared, Thing};
use crate::properties::{Properties, scalar};

pub(crate) const FSTAB: &str = "/etc/fstab";

/// The fields are those of `fstab(5)`, without escapes. An optional one that is left out keeps its value.
pub(crate) struct Mount {
    pub(crate) path: PathBuf,
    pub(crate) state: MountState,
    pub(crate) device: String,
    pub(crate) fstype: String,
    pub(crate) options: Option<String>,
    pub(crate) dump: Option<u32>,
    pub(crate) pass: Option<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum MountState {
    Mounted,
    /// In `fstab`, whether mounted or not.
    Present,
    /// In `fstab`, but not mounted.
    Unmounted,
    Absent,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("provider", &[("linux", ())]);
    p.instead_of("src", "write `device`");
    p.instead_of("type", "write `fstype`");
    p.instead_of("opts", "write `options`");
    // They are arguments of `mount`, and every user can read `fstab` and the table of mounts.
    for name in ["path", "device", "fstype", "options"] {
        p.require_public(name);
    }
    let states = [
        ("mounted", MountState::Mounted),
        ("present", MountState::Present),
        ("unmounted", MountState::Unmounted),
        ("absent", MountState::Absent),
    ];
    let state = p.choice_or_first("ensure", &states);
    if state != MountState::Absent {
        p.require("device");
        p.require("fstype");
    }
    let device = p.parse("device", "a device, such as \"/dev/sdb1\" or \"UUID=…\"", field);
    let fstype = p.parse("fstype", "the type of a file system, such as \"ext4\"", field);
    if fstype.as_deref() == Some("swap") {
        p.invalid("fstype", "swap space is not mounted", "add it to `/etc/fstab` with a `line`");
    }
    Box::new(Mount {
        path: mount_point(p),
        state,
        device: device.unwrap_or_default(),
        fstype: fstype.unwrap_or_default(),
        options: p.parse("options", "a list of options, or a string with commas", options),
        dump: p.number("dump"),
        pass: p.number("pass"),
    })
}

impl Mount {
    /// Returns the device if it is a path of this host, unlike `//server/share`.
    pub(crate) fn device_path(&self) -> Option<&Path> {
        let is_local = self.device.starts_with('/') && !self.device.starts_with("//");
        is_local.then(|| Path::new(&self.device))
    }
}

impl Declared for Mount {
    fn claims(&self) -> Claims {
        // Unmounting does not remove the path, so the other states claim nothing about it.
        let mut claims = match self.state {
            MountState::Mounted => Claims::of_path(&self.path, true),
            _ => Claims::default(),
        };
        // A directory that is bound to itself, or holds the image, must be there first.
        let holds_device = self.device_path().is_some_and(|device| device.starts_with(&self.path));
        if self.state != MountState::Present && !holds_device {
            claims.provides.push(Thing::Mount(self.path.clone()));
        }
        let paths = [self.path.as_path(), Path::new(FSTAB)].into_iter().chain(self.device_path());
        claims.needing(paths.map(|path| Thing::Path(path.to_owned())))
    }
}

/// Reads the octal escapes of a field in `fstab(5)`, such as `\040` for a space. Any other backslash stays.
///
/// So does one for a byte that is not ASCII, or for NUL.
pub(crate) fn unescape(field: &str) -> String {
    let mut pieces = field.split('\\');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let digits = piece.get(..3).filter(|digits| !digits.starts_with('+'));
        if let Some(byte @ 1..0x80) = digits.and_then(|digits| u8::from_str_radix(digits, 8).ok()) {
            text.push(byte.into());
            text.push_str(&piece[3..]);
        } else {
            text.push('\\');
            text.push_str(piece);
        }
    }
    text
}

fn mount_point(p: &mut Properties<'_>) -> PathBuf {
    let written = p.managed_path();
    let path = PathBuf::from(unescape(&written.to_string_lossy()));
    // The checks of a path have seen only the written names.
    let has_same_names =
        path.iter().count() == written.iter().count() && !path.iter().any(|name| name == "..");
    if !has_same_names {
        p.invalid("path", "`path` has an escape for `/` or `.`", "write that character itself");
    }
    path
}

/// A field must not read as a comment in `fstab`, or as an option of `mount`.
fn field(value: &Value) -> Option<String> {
    let written = scalar(value)?;
    let text = unescape(&written);
    let is_valid = !text.is_empty() && !text.starts_with(['#', '-']);
    (is_valid && !written.contains(char::is_control)).then_some(text)
}

fn options(value: &Value) -> Option<String> {
    let text = match value.as_seq() {
        Some(list) if list.is_empty() => "defaults".to_owned(),
        Some(list) => list.iter().map(field).collect::<Option<Vec<_>>>()?.join(","),
        None => field(value)?,
    };
    (!text.contains(", ")).then_some(text)
}
