//! The page that explains each message code.
//!
//! The Markdown files beside this one are both the manual and the output of `strata explain`.
//! `build.rs` turns each into a constant.

mod examples;

include!(concat!(env!("OUT_DIR"), "/families.rs"));

/// Returns all pages, family by family.
pub fn pages() -> impl Iterator<Item = &'static Page> {
    FAMILIES.iter().copied().flatten()
}

/// Returns the page for a code.
pub fn page(code: &str) -> Option<&'static Page> {
    pages().find(|page| page.code == code)
}

/// The explanation of a message code, with a wrong and a right example.
///
/// An example is the text of one file. With several files, each starts with `==> NAME <==`, and
/// the last lines are the shell commands to run, each after `$ `.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Page {
    /// The code, for example `hcl-single-quote`.
    pub code: &'static str,
    /// A one-sentence summary.
    pub title: &'static str,
    /// The cause and the fix.
    pub text: &'static str,
    /// An example that triggers the message, or empty if none exists.
    pub wrong: &'static str,
    /// The corrected example, or empty if there is nothing to correct.
    pub right: &'static str,
}

impl Page {
    /// Renders the page with indented examples, which also read well in a terminal. It adds the file name and the command
    /// that an example leaves out.
    pub fn markdown(&self) -> String {
        let Self { code, title, text, .. } = self;
        let mut page = format!("# {code}\n\n{title}\n\n{text}\n");
        let first = if self.right.is_empty() { "Example" } else { "Wrong" };
        for (heading, example) in [(first, self.wrong), ("Right", self.right)] {
            if !example.is_empty() {
                page.extend(["\n", heading, ":\n\n"]);
                for line in examples::completed(code, example).lines() {
                    page.extend(["    ", line, "\n"]);
                }
            }
        }
        page
    }
}

#[cfg(test)]
mod tests {
    use super::{Page, page};

    #[test]
    fn a_page_has_the_parts_of_its_markdown() {
        let io = page("io").unwrap();
        assert_eq!(io.title, "A file cannot be read.");
        assert!(io.text.starts_with("The path") && io.text.ends_with("status is 1."));
        assert_eq!(io.wrong, "$ strata convert missing.hcl --to json\n");
        assert_eq!(io.right, "==> main.hcl <==\na = 1\n$ strata convert main.hcl --to json\n");
    }

    #[test]
    fn examples_are_indented_and_empty_ones_omitted() {
        let mut page = Page { code: "c", title: "T.", text: "X.", wrong: "a\nb", right: "b" };
        let both = "# c\n\nT.\n\nX.\n\nWrong:\n\n    a\n    b\n\nRight:\n\n    b\n";
        assert_eq!(page.markdown(), both);
        page.right = "";
        assert_eq!(page.markdown(), "# c\n\nT.\n\nX.\n\nExample:\n\n    a\n    b\n");
        page.wrong = "";
        assert_eq!(page.markdown(), "# c\n\nT.\n\nX.\n");
    }
}
