//! Checks `package`, `service`, `apply`, `file` and `scaffold` resources.

use super::{Checker, Properties, check_absolute_name, check_references};
use crate::message::Unmarked;

/// Shell metacharacters.
const SHELL: &[char] = &[
    ';', '&', '|', '$', '`', '(', ')', '[', ']', '{', '}', '<', '>', '*', '?', '\'', '"', '\\',
    '!', '\n', '\t', '\r',
];

pub(super) fn check_package(fields: Properties<'_>, checker: &mut Checker) {
    check_name(fields, checker);
    let ensure = fields.text("ensure");
    checker.require(!ensure.as_str().contains(SHELL), || {
        let message = format!("{} is not a valid package version", ensure.shown());
        fields
            .error("ensure", message)
            .note("it contains shell metacharacters")
            .hint("write `present`, `absent`, `latest` or a version")
    });
}

pub(super) fn check_service(fields: Properties<'_>, checker: &mut Checker) {
    check_name(fields, checker);
    checker.require_one_of(fields, "ensure", &["running", "stopped"]);
    check_references(fields, "subscribe", checker);
}

pub(super) fn check_apply(fields: Properties<'_>, checker: &mut Checker) {
    checker.require_one_of(fields, "ensure", &["present"]);
    let name = fields.text("name");
    checker.require(!has_scheme(name.as_str()), || {
        fields
            .error("name", format!("{} is a URL, but `apply` takes a file", name.shown()))
            .hint("use a path relative to this manifest")
    });
}

/// Package and service names are restricted because they are passed to other programs.
fn check_name(fields: Properties<'_>, checker: &mut Checker) {
    let name = fields.text("name");
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "._+:~-".contains(c);
    checker.require(name.as_str().chars().all(is_allowed), || {
        fields
            .error("name", format!("{} is not a valid package or service name", name.shown()))
            .hint("use letters, digits and `.` `_` `+` `:` `~` `-`")
    });
}

/// Whether `text` starts with a URL scheme.
pub(super) fn has_scheme(text: &str) -> bool {
    let Some((scheme, _)) = text.split_once(':') else { return false };
    scheme.starts_with(|c: char| c.is_ascii_alphabetic())
        && scheme.bytes().all(|b| b.is_ascii_alphanumeric() || b"+-.".contains(&b))
}

pub(super) fn check_file(fields: Properties<'_>, checker: &mut Checker) {
    checker.require_one_of(fields, "ensure", &["present", "absent", "directory"]);
    check_absolute_name(fields, checker);
    let ensure = fields.text("ensure");
    let is_removed = ensure.as_str() == "absent";
    if fields.flag("force") {
        checker.require(is_removed, || {
            let message = "`force` applies only when removing a file";
            fields.error("force", message).hint("write `ensure: absent`, or remove `force`")
        });
        checker.require(fields.text("name").as_str() != "/", || {
            fields.error("name", "`force` cannot be used on the root directory")
        });
    }
    let has_both = fields.get("content").is_some() && !fields.text("source").is_empty();
    checker.require(!has_both, || {
        let message = "a file cannot have both `content` and `source`";
        fields.error("source", message).hint("remove one of them")
    });
    // Ownership and mode do not matter for a file that is being removed.
    if !is_removed {
        for field in ["owner", "group", "mode"] {
            checker.require_given(fields, field);
        }
    }
    let mode = fields.text("mode");
    let digits = mode.as_str().bytes();
    let is_mode =
        matches!(digits.len(), 3 | 4) && digits.clone().all(|b| (b'0'..=b'7').contains(&b));
    checker.require_by_schema(mode.is_empty() || is_mode, || {
        fields
            .error("mode", format!("{} is not a valid file mode", mode.shown()))
            .hint("use three or four octal digits in quotes, for example `\"0644\"`")
    });
}

pub(super) fn check_scaffold(fields: Properties<'_>, checker: &mut Checker) {
    checker.require_one_of(fields, "ensure", &["present", "absent"]);
    check_absolute_name(fields, checker);
    checker.require_given(fields, "source");
    checker.require_one_of(fields, "engine", &["go", "jet"]);
    for step in fields.elements("post").filter_map(|step| step.as_map()) {
        checker.require_by_schema(step.len() == 1, || {
            let message =
                format!("a `post` step must have exactly one pattern, found {}", step.len());
            fields.error("post", message).hint("write each step like `- \"*.go\": gofmt -w {}`")
        });
        let is_valid = step
            .iter()
            .all(|entry| entry.key.as_str() != Some("") && !Unmarked::of(&entry.value).is_empty());
        checker.require(is_valid, || {
            fields.error("post", "a `post` step needs a pattern and a command")
        });
    }
}
