//! The one-line format.

use crate::{Diagnostic, Severity, SourceMap};

/// Formats `file:line:column: severity[code]: message`, followed by the data path and help in
/// parentheses.
pub(crate) fn line(diagnostic: &Diagnostic, sources: &SourceMap) -> String {
    let tag = format!("{}[{}]: ", diagnostic.severity.name(), diagnostic.code);
    format_line(diagnostic, sources, &tag, diagnostic.hint.as_ref())
}

/// Like [`line()`], but without the code or the word "error", which callers usually print themselves.
pub(crate) fn summary(diagnostic: &Diagnostic, sources: &SourceMap) -> String {
    let tag = match diagnostic.severity {
        Severity::Error => String::new(),
        severity => format!("{}: ", severity.name()),
    };
    let fix = diagnostic.fix.as_ref().map(|fix| &fix.title);
    format_line(diagnostic, sources, &tag, diagnostic.hint.as_ref().or(fix))
}

fn format_line(
    diagnostic: &Diagnostic,
    sources: &SourceMap,
    tag: &str,
    help: Option<&String>,
) -> String {
    let location = diagnostic.primary.as_ref().and_then(|label| sources.describe(label.span));
    let location = location.map_or_default(|location| format!("{location}: "));
    let path = diagnostic.path.as_ref().map(|path| format!("at `{path}`"));
    let help = help.map(|help| format!("help: {help}"));
    let details = path.into_iter().chain(help).collect::<Vec<_>>().join("; ");
    let details = if details.is_empty() { details } else { format!(" ({details})") };
    crate::one_line(&format!("{location}{tag}{}{details}", diagnostic.message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Span;

    #[test]
    fn a_line_has_location_message_and_help() {
        let sources = SourceMap::default();
        let file = sources.add("data/common.yaml", "a: 1\nb: %{x\n".into());
        let full = Diagnostic::error("hiera-unclosed", "unclosed interpolation")
            .at(file.span(8..11), "here")
            .path("b")
            .hint("close it with `}`");
        assert_eq!(
            line(&full, &sources),
            "data/common.yaml:2:4: error[hiera-unclosed]: unclosed interpolation \
             (at `b`; help: close it with `}`)"
        );
        let bare = Diagnostic::warning("w", "two\nlines").at(Span::NONE, "");
        assert_eq!(line(&bare, &sources), "warning[w]: two lines");
    }
}
