//! The properties of a `line` and an `ini_setting`, which edit a part of a file.

use std::path::PathBuf;

use regex::Regex;
use strata_value::Value;

use super::Desired;
use super::block::Block;
use super::claims::{Assignment, Claims, Declared, Thing};
use super::command::Command;
use crate::properties::Properties;

/// A `line`, an `ini_setting` or a `block`.
#[derive(Clone)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent properties")]
pub(crate) struct Editor {
    pub(crate) path: PathBuf,
    pub(crate) part: Part,
    pub(crate) is_present: bool,
    pub(crate) is_secret: bool,
    pub(crate) creates: bool,
    pub(crate) validate: Option<Command>,
    pub(crate) in_place: bool,
}

#[derive(Clone)]
pub(crate) enum Part {
    Line(Line),
    Setting(Setting),
    Block(Block),
}

#[derive(Clone)]
pub(crate) struct Line {
    /// `None` only for a removal by `pattern`.
    pub(crate) text: Option<String>,
    pub(crate) pattern: Option<Regex>,
    pub(crate) after: Option<Regex>,
    pub(crate) before: Option<Regex>,
}

#[derive(Clone)]
pub(crate) struct Setting {
    pub(crate) section: Option<String>,
    pub(crate) name: String,
    pub(crate) value: String,
    pub(crate) separator: String,
}

pub(super) fn read_line(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.instead_of("regexp", "write `match`");
    let text = single_line(p, "line");
    let pattern = pattern(p, "match");
    let [after, before] = anchors(p);
    let line = Line { text, pattern, after, before };
    if line.text.as_deref() == Some("") {
        p.invalid("line", "`line` is empty", "give the text of the line");
    }
    // Patterns such as `^#?` or `a|` would replace the whole file.
    if line.pattern.as_ref().is_some_and(|it| it.is_match("") && it.is_match("\u{1}")) {
        p.invalid("match", "`match` matches every line", "use a `file` to set the whole content");
    }
    let editor = Editor::read(p, Part::Line(line), &["line", "match"]);
    if editor.is_present || !p.has("match") {
        p.require("line");
    }
    Box::new(editor)
}

pub(super) fn read_ini_setting(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.instead_of("key", "write `setting`");
    p.instead_of("option", "write `setting`");
    p.instead_of("key_val_separator", "write `separator`");
    p.require("setting");
    let setting = Setting {
        section: single_line(p, "section"),
        name: single_line(p, "setting").unwrap_or_default(),
        value: single_line(p, "value").unwrap_or_default(),
        separator: single_line_or(p, "separator", "="),
    };
    setting.require_readable(p);
    let editor = Editor::read(p, Part::Setting(setting), &["section", "setting", "value"]);
    if editor.is_present {
        p.require("value");
    }
    Box::new(editor)
}

impl Editor {
    /// `content` names the properties that end up in the file, or tell what is in it.
    pub(super) fn read(p: &mut Properties<'_>, part: Part, content: &[&str]) -> Self {
        p.choice("provider", &[("posix", ())]);
        let validate = Command::read(p, "validate", false);
        if validate.as_ref().is_some_and(|command| !command.words.concat().contains('%')) {
            let help = "write `%` for its path, for example `sshd -t -f %`";
            p.invalid("validate", "`validate` does not name the new file", help);
        }
        Self {
            path: p.managed_path(),
            part,
            is_present: p.is_present(),
            is_secret: content.iter().any(|name| p.is_secret(name)),
            creates: p.flag("create"),
            validate,
            in_place: p.flag("in_place"),
        }
    }
}

impl Declared for Editor {
    fn claims(&self) -> Claims {
        let mut claims = Claims::default().needing([Thing::Path(self.path.clone())]);
        if self.is_present {
            claims.keeps.push(self.path.clone());
        }
        let file = self.path.display().to_string();
        let (key, value) = match &self.part {
            Part::Line(_) => return claims,
            Part::Setting(Setting { section, name, value, .. }) => {
                (vec![file, section.clone().unwrap_or_default(), name.clone()], value.clone())
            }
            Part::Block(Block { markers: [begin, _], lines, .. }) => {
                (vec![file, begin.clone()], lines.join("\n"))
            }
        };
        claims.sets = Some(Assignment { key, value: self.is_present.then_some(value) });
        claims
    }
}

impl Setting {
    /// Whether only white space separates a name from its value.
    pub(crate) fn is_spaced(&self) -> bool {
        self.separator.trim_ascii().is_empty()
    }

    /// The character between a name and its value. `sshd_config(5)` allows `=` in place of a space.
    pub(crate) fn delimiter(&self) -> u8 {
        self.separator.trim_ascii().bytes().next().unwrap_or(b'=')
    }

    /// Refuses a setting that the next run would not find again, and so would add once more.
    fn require_readable(&self, p: &mut Properties<'_>) {
        let is_trimmed = |text: &str| text.trim_ascii() == text;
        let delimiter = char::from(self.delimiter());
        if self.separator.is_empty() || !matches!(self.separator.trim_ascii(), "" | "=" | ":") {
            let help = "use \"=\", \":\" or \" \"; spaces around the first two are allowed";
            p.invalid("separator", "`separator` is not valid", help);
        }
        if let Some(section) = &self.section
            && (section.is_empty() || !is_trimmed(section) || section.contains(['[', ']']))
        {
            let help = "give the name without brackets and outer spaces, or leave it out";
            p.invalid("section", "`section` is not a valid name", help);
        }
        let name = &self.name;
        let is_misread = name.is_empty()
            || !is_trimmed(name)
            || name.starts_with(['#', ';', '['])
            || name.contains(delimiter)
            || self.is_spaced() && name.contains([' ', '\t']);
        if p.has("setting") && is_misread {
            let help = "give only the name, without a comment sign, separator or outer spaces";
            p.invalid("setting", "`setting` is not a valid name", help);
        }
        if self.is_spaced() && name.eq_ignore_ascii_case("match") {
            let help = "name the block in `section`, for example \"Match User backup\"";
            p.invalid("setting", "`Match` starts a block, and is not a setting", help);
        }
        let value = &self.value;
        if !is_trimmed(value) || value.ends_with('\\') {
            let message = "`value` cannot have outer spaces or end with a backslash";
            p.invalid("value", message, "put quotes in the value, if the file's format has them");
        }
        if self.is_spaced() && value.starts_with(delimiter) {
            p.invalid("value", "`value` starts with `=`", "put the `=` in `separator`");
        }
    }
}

/// Reads a string that must fit on one line of a file. The caller keeps a secret one hidden.
pub(super) fn single_line(p: &mut Properties<'_>, name: &'static str) -> Option<String> {
    let text = p.text(name)?.reveal().to_owned();
    if text.contains(['\n', '\r', '\u{feff}']) {
        let message = format!("`{name}` contains a line break or a byte order mark");
        p.invalid(
            name,
            message,
            "declare one resource per line; `chomp(…)` removes a last newline",
        );
    }
    Some(text)
}

pub(super) fn single_line_or(p: &mut Properties<'_>, name: &'static str, default: &str) -> String {
    p.note_default(name, Value::string(default));
    single_line(p, name).unwrap_or_else(|| default.to_owned())
}

/// Reads `after` and `before`.
pub(super) fn anchors(p: &mut Properties<'_>) -> [Option<Regex>; 2] {
    p.instead_of("insertafter", "write `after`");
    p.instead_of("insertbefore", "write `before`");
    let both = [pattern(p, "after"), pattern(p, "before")];
    if p.has("after") && p.has("before") {
        p.invalid("before", "a line cannot have both `after` and `before`", "remove one of them");
    }
    both
}

fn pattern(p: &mut Properties<'_>, name: &'static str) -> Option<Regex> {
    // The library's error quotes the pattern, which may be a secret.
    p.parse(name, "a valid regular expression, without look-around or backreferences", |value| {
        Regex::new(value.as_str()?).ok()
    })
}
