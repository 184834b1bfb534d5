//! [`PathPattern`]: a path of which only some parts are known.

/// The known pieces of a path. Between two pieces is an unknown part, which stands for any characters, also slashes.
pub struct PathPattern<'p>(Vec<&'p str>);

impl<'p> PathPattern<'p> {
    /// A path without unknown parts is one piece.
    pub fn of_pieces(pieces: impl IntoIterator<Item = &'p str>) -> Self {
        Self(pieces.into_iter().collect())
    }

    /// Whether it may be exactly this path.
    pub fn matches(&self, path: &str) -> bool {
        let [first, middle @ .., last] = &self.0[..] else { return self.0 == [path] };
        let Some(mut rest) = path.strip_prefix(first) else { return false };
        for piece in middle {
            let Some((_, after)) = rest.split_once(piece) else { return false };
            rest = after;
        }
        rest.ends_with(last)
    }
}
