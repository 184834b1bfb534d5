//! Formats HCL in the canonical style.
//!
//! The output matches Go HCL's formatter byte for byte, since that is what existing repositories
//! contain. Like Go HCL, this works on tokens rather than the tree, so it also handles files with
//! errors.
//!
//! Only the spaces between tokens change: indentation, spacing, and the alignment of `=` and
//! trailing comments. Line breaks, comments and literals are preserved. [`format_terraform`] adds
//! the rewrites of `terraform fmt`.
//!
//! ```
//! use strata_edit::format::format;
//!
//! let text = "port=80 # plain\nlog {\nlevel   =   \"info\"\n}\n";
//! assert_eq!(format(text), "port = 80 # plain\nlog {\n  level = \"info\"\n}\n");
//! ```

mod align;
mod indent;
mod layout;
mod line;
mod spacing;
mod terraform;
mod width;

use std::borrow::Cow;

use strata_diagnostics::{Edit, Span};
use strata_syntax::Tree;

use layout::{Gap, changed_gaps};
pub use terraform::format_terraform;
pub(crate) use width::columns;

/// The extensions that always mean native HCL syntax.
pub const EXTENSIONS: [&str; 9] =
    ["fp", "hcl", "nomad", "tf", "tfbackend", "tfvars", "tm", "tofu", "variant"];

/// The maximum growth from formatting, as a multiple of the input size, on top of [`FREE_GROWTH`].
/// Past it, formatting fails and the file stays unchanged.
///
/// Indentation and alignment can grow quadratically with the input. Real files never approach this
/// limit.
pub const MAX_GROWTH: u64 = 32;

/// The number of bytes that formatting may always add.
pub const FREE_GROWTH: u64 = 1 << 20;

/// Formats HCL source. Borrows the input if it is already formatted.
///
/// This never fails: invalid source is formatted according to its tokens. A byte order mark is
/// removed. Input that would exceed [`MAX_GROWTH`] is returned unchanged.
pub fn format(text: &str) -> Cow<'_, str> {
    let (mut out, mut done) = (None, 0);
    let fits = changed_gaps(text, &mut |gaps| {
        for gap in gaps {
            let out = out.get_or_insert_with(|| String::with_capacity(text.len() / 8 * 9));
            out.push_str(&text[done..gap.start as usize]);
            push_spaces(out, gap.spaces as usize);
            done = gap.end as usize;
        }
    });
    out.filter(|_| fits).map_or(Cow::Borrowed(text), |out| Cow::Owned(out + &text[done..]))
}

/// Formats a parsed file, or returns `None` if it has errors. Use this before overwriting a file.
///
/// A file that does not parse may be a template or in another language, where its spaces could be
/// significant.
///
/// ```
/// use strata_edit::format::format_file;
/// use strata_syntax::parse_body;
///
/// assert_eq!(format_file(&parse_body("port=80\n")).as_deref(), Some("port = 80\n"));
/// assert_eq!(format_file(&parse_body("web:\n  port: 80\n")), None);
/// ```
pub fn format_file(tree: &Tree) -> Option<Cow<'_, str>> {
    tree.errors().is_empty().then(|| format(tree.text()))
}

/// Is [`format_terraform`] or [`format_file`], as the name of the file asks.
pub fn format_named<'t>(name: &str, tree: &'t Tree) -> Option<Cow<'t, str>> {
    if is_terraform(name) { format_terraform(tree) } else { format_file(tree) }
}

/// Whether `terraform fmt` or `tofu fmt` would format a file with this name.
pub fn is_terraform(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let tests = [".tftest.hcl", ".tofutest.hcl", ".tfmock.hcl", ".tfquery.hcl"];
    [".tf", ".tofu", ".tfvars"].iter().chain(&tests).any(|ending| name.ends_with(ending))
}

/// Returns the formatting changes as sorted edits, one per gap between tokens.
///
/// `origin` is the address of the first byte, as in a
/// [`SourceFile`](strata_diagnostics::SourceFile). Pass 0 to get plain byte offsets.
///
/// ```
/// use strata_edit::format::edits;
///
/// let edits = edits("a=  1\n", 0);
/// let gaps: Vec<_> = edits.iter().map(|e| (e.span.start, e.span.end, e.text.as_str())).collect();
/// assert_eq!(gaps, [(1, 1, " "), (2, 4, " ")]);
/// ```
pub fn edits(text: &str, origin: u32) -> Vec<Edit> {
    let edit = |gap: &Gap| Edit {
        span: Span::new(origin.saturating_add(gap.start), origin.saturating_add(gap.end)),
        text: " ".repeat(gap.spaces as usize),
    };
    let mut edits = Vec::new();
    let fits = changed_gaps(text, &mut |gaps| edits.extend(gaps.iter().map(edit)));
    if fits { edits } else { Vec::new() }
}

fn push_spaces(out: &mut String, mut count: usize) {
    const SPACES: &str = "                                                                ";
    while count > SPACES.len() {
        out.push_str(SPACES);
        count -= SPACES.len();
    }
    out.push_str(&SPACES[..count]);
}
