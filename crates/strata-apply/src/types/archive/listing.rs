//! Lists the entries of an archive without extracting it, for the plan of an upgrade.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use super::formats::Receiver;
use super::stage::{Member, Totals, relative};
use crate::host::{Entry, Host};
use crate::problem::{Context as _, Result};
use crate::schema::archive::Archive;

#[derive(Default)]
pub(super) struct Listing {
    /// By relative path, whether the entry is a directory. Every ancestor of a path is in it too.
    tree: BTreeMap<PathBuf, bool>,
    totals: Totals,
}

impl Archive {
    /// Reads the `verified` file, or else the source. Its copy has no name, so the host stays as it is.
    pub(super) fn list(&self, host: &Host, verified: Option<&Entry>) -> Result<Listing> {
        let mut copy = tempfile::tempfile().or_cannot("make a temporary copy of", &self.path)?;
        if let Some(file) = verified {
            io::copy(&mut host.files.open(file)?, &mut copy).or_cannot("read", &file.path)?;
        } else {
            self.source.fetch(host, &copy, &self.path)?;
        }
        let mut listing = Listing::default();
        self.format.unpack(&copy, &mut listing).or_cannot("list", &self.path)?;
        Ok(listing)
    }
}

impl Listing {
    /// Returns the relative path of each entry, and whether it is a directory.
    pub(super) fn entries(&self) -> impl Iterator<Item = (&Path, bool)> {
        self.tree.iter().map(|(path, is_directory)| (&**path, *is_directory))
    }
}

impl Receiver for Listing {
    fn add(&mut self, name: &[u8], member: Member<'_>, _: u32, _: Option<i64>) -> io::Result<()> {
        let path = relative(name)?;
        for parent in path.ancestors().skip(1) {
            if self.tree.insert(parent.to_owned(), true).is_some() {
                break;
            }
            self.totals.count(parent, &Member::Directory)?;
        }
        self.totals.count(&path, &member)?;
        self.tree.insert(path, matches!(member, Member::Directory));
        // Otherwise the content would count toward the limit of the next header.
        if let Member::File(content, size) = member {
            io::copy(&mut io::Read::take(content, size), &mut io::sink())?;
        }
        Ok(())
    }
}
