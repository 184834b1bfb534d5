//! [`Changes`].

/// What version control knows about two states of the files.
///
/// Each path is the [identity](crate::Files::identity) of a file or a directory.
#[derive(Clone, Debug, Default)]
pub struct Changes {
    /// The top directory of the repository. Anything outside it is the same in both states.
    pub root: String,
    /// The files that differ, and those of [`Self::absent`] that do.
    pub changed: Vec<String>,
    /// Ignored files, nested clones and installed modules. Both states take them from the disk.
    pub untracked: Vec<String>,
    /// The modules among them that git does not ignore.
    pub unignored: Vec<String>,
    /// The submodules that are not checked out, or that lack the commit of some state.
    pub absent: Vec<String>,
    /// The tracked symbolic links, each with what it leads to in some state.
    pub links: Vec<(String, String)>,
    /// The modules that differ by the Puppetfile, and whose differing files are all among [`Self::changed`].
    pub modules: Vec<String>,
    /// Whether one state is the working tree, where an untracked file may have been edited.
    pub has_working_tree: bool,
}
