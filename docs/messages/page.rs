//! A page, and its Markdown form.

/// The explanation of a message code, with a wrong and a right example.
///
/// An example is the text of one file. With several files, each starts with `==> NAME <==`, and
/// the last line is the command to run, after `$ `.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Page {
    /// The code, for example `hcl-single-quote`.
    pub code: &'static str,
    /// A one-sentence summary.
    pub title: &'static str,
    /// The cause and the fix.
    pub text: &'static str,
    /// An example that triggers the message, or empty if no short one exists.
    pub wrong: &'static str,
    /// The corrected example.
    pub right: &'static str,
}

impl Page {
    /// Renders the page with indented examples, which also read well in a terminal.
    pub fn markdown(&self) -> String {
        let Self { code, title, text, .. } = self;
        let mut page = format!("# {code}\n\n{title}\n\n{text}\n");
        for (heading, example) in [("Wrong", self.wrong), ("Right", self.right)] {
            if !example.is_empty() {
                page.extend(["\n", heading, ":\n\n"]);
                for line in example.lines() {
                    page.extend(["    ", line, "\n"]);
                }
            }
        }
        page
    }
}

const HEADING: &str = "\n## ";

/// Counts the pages in a family's file.
pub(crate) const fn count(mut markdown: &str) -> usize {
    let mut pages = 0;
    loop {
        markdown = split(markdown, HEADING).1;
        if markdown.is_empty() {
            return pages;
        }
        pages += 1;
    }
}

/// Splits a family's file into its pages.
///
/// A page is a `## CODE` heading, a title paragraph and the text. Fenced examples may follow,
/// after the lines `Wrong:` and `Right:`.
pub(crate) const fn parse<const N: usize>(markdown: &'static str) -> [Page; N] {
    let mut pages = [Page { code: "", title: "", text: "", wrong: "", right: "" }; N];
    let mut remaining = split(markdown, HEADING).1;
    let mut index = 0;
    while index < N {
        let (page, later) = split(remaining, HEADING);
        let (code, page) = split(page, "\n\n");
        let (title, page) = split(page, "\n\n");
        let (page, right) = split(page, "\nRight:\n\n```\n");
        let (text, wrong) = split(page, "\nWrong:\n\n```\n");
        assert!(!text.is_empty(), "a page needs a title and a text, with LF line endings");
        let (wrong, right) = (split(wrong, "```").0, split(right, "```").0);
        pages[index] = Page { code, title, text: text.trim_ascii_end(), wrong, right };
        remaining = later;
        index += 1;
    }
    pages
}

/// `str::split_once` for constants. The second half is empty if there is no separator.
const fn split<'t>(text: &'t str, separator: &str) -> (&'t str, &'t str) {
    let (bytes, wanted) = (text.as_bytes(), separator.as_bytes());
    // Calls are slow at compile time, so the loop makes none.
    let (end, length) = (bytes.len(), wanted.len());
    let (mut start, mut matched) = (0, 0);
    while start + length <= end {
        if matched == length {
            return (text.split_at(start).0, text.split_at(start + length).1);
        } else if bytes[start + matched] == wanted[matched] {
            matched += 1;
        } else {
            (start, matched) = (start + 1, 0);
        }
    }
    (text, "")
}

#[cfg(test)]
mod tests {
    use super::{Page, count, parse};

    #[test]
    fn a_file_splits_into_pages() {
        let markdown = "# Family\n\n## a\n\nA.\n\nOne.\n\nTwo.\n\nWrong:\n\n```\nx\n\ny\n```\n\n\
                        Right:\n\n```\nz\n```\n\n## b\n\nB.\n\nThree.\n";
        let expected = [
            Page { code: "a", title: "A.", text: "One.\n\nTwo.", wrong: "x\n\ny\n", right: "z\n" },
            Page { code: "b", title: "B.", text: "Three.", wrong: "", right: "" },
        ];
        assert_eq!(count(markdown), 2);
        assert_eq!(parse(markdown), expected);
    }

    #[test]
    fn examples_are_indented_and_empty_ones_omitted() {
        let mut page = Page { code: "c", title: "T.", text: "X.", wrong: "a\nb", right: "b" };
        let both = "# c\n\nT.\n\nX.\n\nWrong:\n\n    a\n    b\n\nRight:\n\n    b\n";
        assert_eq!(page.markdown(), both);
        (page.wrong, page.right) = ("", "");
        assert_eq!(page.markdown(), "# c\n\nT.\n\nX.\n");
    }
}
