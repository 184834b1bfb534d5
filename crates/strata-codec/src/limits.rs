//! Resource limits for reading a file.

use strata_diagnostics::Diagnostic;

use crate::source::{ReadError, Source};

/// Resource limits for one file. Exceeding one is an error with the code `limit-…`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum nesting depth.
    pub depth: u32,
    /// The maximum number of values. Each use of an alias, merge key or substitution counts in
    /// full, even though the values are shared.
    pub nodes: u32,
    /// The maximum file size in bytes.
    pub bytes: usize,
}

impl Limits {
    /// The default depth. Hand-written data stays below 20.
    pub const DEPTH: u32 = 200;
    /// The default number of values.
    pub const NODES: u32 = 10_000_000;
    /// The default size: 64 MiB.
    pub const BYTES: usize = 64 << 20;
}

impl Default for Limits {
    fn default() -> Self {
        Self { depth: Self::DEPTH, nodes: Self::NODES, bytes: Self::BYTES }
    }
}

/// Tracks usage against [`Limits`].
#[derive(Debug)]
pub(crate) struct Budget {
    limits: Limits,
    nodes: u64,
}

impl Budget {
    /// Fails if the file is too large.
    pub(crate) fn of(limits: &Limits, source: Source<'_>) -> Result<Self, ReadError> {
        let size = source.text().len();
        if size > limits.bytes {
            return Err(Diagnostic::error(
                "limit-bytes",
                format!("the file has {size} bytes, but the limit is {}", limits.bytes),
            )
            .at(source.span(0..0), "")
            .hint("split the file")
            .into());
        }
        Ok(Self { limits: *limits, nodes: 0 })
    }

    /// Returns the number of values counted so far.
    pub(crate) fn used(&self) -> u64 {
        self.nodes
    }

    #[inline]
    pub(crate) fn count(
        &mut self,
        nodes: u64,
        at: usize,
        source: Source<'_>,
    ) -> Result<(), ReadError> {
        self.nodes = self.nodes.saturating_add(nodes);
        if self.nodes > u64::from(self.limits.nodes) {
            return Err(self.too_many(at, source));
        }
        Ok(())
    }

    #[cold]
    fn too_many(&self, at: usize, source: Source<'_>) -> ReadError {
        Diagnostic::error(
            "limit-nodes",
            format!("the file expands to more than {} values", self.limits.nodes),
        )
        .at(source.span(at..at), "the limit is reached here")
        .note("each use of an alias, merge key or substitution counts in full")
        .hint("use fewer aliases, or split the file")
        .into()
    }

    #[inline]
    pub(crate) fn depth(
        &self,
        depth: usize,
        at: usize,
        source: Source<'_>,
    ) -> Result<(), ReadError> {
        if depth > self.limits.depth as usize {
            return Err(too_deep(self.limits.depth, at, source));
        }
        Ok(())
    }
}

#[cold]
pub(crate) fn too_deep(limit: u32, at: usize, source: Source<'_>) -> ReadError {
    Diagnostic::error(
        "limit-depth",
        format!("collections are nested more than {limit} levels deep"),
    )
    .at(source.span(at..at), "one level too many")
    .hint("flatten the data")
    .into()
}
