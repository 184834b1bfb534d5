//! A location in a report for CI.

/// A location as CI systems want it.
pub(crate) struct Place {
    /// From the root of the repository, or absolute.
    pub(crate) file: String,
    pub(crate) line: usize,
    /// In code points.
    pub(crate) column: usize,
    /// The line and the column after its last character.
    pub(crate) end: (usize, usize),
}

impl Place {
    pub(crate) const fn start_of_line(file: String, line: usize) -> Self {
        Self { file, line, column: 1, end: (line, 1) }
    }
}
