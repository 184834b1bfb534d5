//! Extended attributes (`xattr(7)`).

use std::fs::File;
use std::io;

use rustix::fs::{self, XattrFlags};
use rustix::io::Errno;

/// The limit of Linux for a value, and for the list of names.
const MAX_XATTR_BYTES: usize = 1 << 16;

/// The attribute that holds a file's ACL on Linux.
pub const ACL: &str = "system.posix_acl_access";

const SELINUX_LABEL: &str = "security.selinux";

/// The system sets these itself, from the content or from the program that writes the file.
const DERIVED: [&str; 4] =
    ["security.ima", "security.evm", "com.apple.macl", "com.apple.provenance"];

/// Copies extended attributes, which include the ACL and the `SELinux` label. Set the mode afterwards.
pub fn copy_extended_attributes(from: &File, to: &File) -> io::Result<()> {
    let (mut names, mut value) = (vec![0; MAX_XATTR_BYTES], vec![0; MAX_XATTR_BYTES]);
    let length = match fs::flistxattr(from, &mut names[..]) {
        Err(Errno::NOTSUP) => return Ok(()),
        result => result?,
    };
    // The directory's default ACL must not give anyone new access.
    if fs::fgetxattr(to, ACL, &mut value[..]).is_ok() {
        fs::fremovexattr(to, ACL)?;
    }
    for name in names[..length].split(|byte| *byte == 0) {
        if !name.is_empty() && !DERIVED.iter().any(|derived| name == derived.as_bytes()) {
            let length = fs::fgetxattr(from, name, &mut value[..])?;
            if name == ACL.as_bytes() {
                close_acl(&mut value[..length]);
            }
            if name == SELINUX_LABEL.as_bytes() {
                set_selinux_label(to, &value[..length])?;
            } else {
                fs::fsetxattr(to, name, &value[..length], XattrFlags::empty())?;
            }
        }
    }
    Ok(())
}

/// Gives a file a label, unless its file system decides that for all files.
///
/// On vfat, on NFS and with the option `context=` of `mount(8)`, each file shows a label, but none can be set.
pub fn set_selinux_label(file: &File, label: &[u8]) -> io::Result<()> {
    // A confined process may lack the permission to set even the label that the file has.
    let mut present = vec![0; MAX_XATTR_BYTES];
    if fs::fgetxattr(file, SELINUX_LABEL, &mut present[..])
        .is_ok_and(|length| present[..length] == *label)
    {
        return Ok(());
    }
    match fs::fsetxattr(file, SELINUX_LABEL, label, XattrFlags::empty()) {
        Err(Errno::NOTSUP) => Ok(()),
        result => Ok(result?),
    }
}

/// Setting an ACL also sets the mode, which may be too open for the new content. This clears the
/// two entries that `chmod` will fill in. The layout is that of `linux/posix_acl_xattr.h`.
fn close_acl(acl: &mut [u8]) {
    const MASK: u8 = 0x10;
    const OTHER: u8 = 0x20;
    for entry in acl.as_rchunks_mut::<8>().1 {
        if let [MASK | OTHER, 0, permissions, ..] = entry {
            *permissions = 0;
        }
    }
}
