//! Parses a Markdown file of test cases.

use std::fs;
use std::ops::Range;
use std::path::Path;

pub(crate) struct Document {
    pub(crate) cases: Vec<Case>,
}

/// The blocks under one `##` heading.
pub(crate) struct Case {
    pub(crate) name: String,
    pub(crate) files: Vec<File>,
    pub(crate) consoles: Vec<Console>,
}

#[derive(Clone)]
pub(crate) struct File {
    pub(crate) name: String,
    pub(crate) text: String,
}

/// Commands and their expected output.
pub(crate) struct Console {
    /// Whether `sh` runs the commands.
    pub(crate) is_shell: bool,
    pub(crate) text: String,
    /// The block's lines in the document, excluding the fences.
    pub(crate) lines: Range<usize>,
}

impl Document {
    pub(crate) fn read(path: &Path) -> Result<Self, String> {
        let text = fs::read_to_string(path).map_err(|e| format!("{}: {e}", path.display()))?;
        let mut shared: Vec<File> = Vec::new();
        let mut cases: Vec<Case> = Vec::new();
        let lines: Vec<&str> = text.lines().collect();
        let at = |line: usize, what: &str| format!("{}:{}: {what}", path.display(), line + 1);
        let mut next = 0;
        while let Some(line) = lines.get(next) {
            next += 1;
            if let Some(name) = line.strip_prefix("## ") {
                if cases.iter().any(|case| case.name == name.trim()) {
                    return Err(at(next - 1, "duplicate case name"));
                }
                let name = name.trim().to_owned();
                cases.push(Case { name, files: shared.clone(), consoles: Vec::new() });
            }
            let Some(fence) = fence(line) else { continue };
            let start = next;
            let closes = |line: &&str| line.trim_end() == fence;
            let length = lines[start..].iter().position(closes);
            let end = start + length.ok_or_else(|| at(start - 1, "unclosed block"))?;
            next = end + 1;
            let content = lines[start..end].iter().fold(String::new(), |all, l| all + l + "\n");
            let info = line[fence.len()..].trim();
            if matches!(info, "console" | "shell") {
                let case = cases
                    .last_mut()
                    .ok_or_else(|| at(start - 1, "console block before the first case"))?;
                case.consoles.push(Console {
                    is_shell: info == "shell",
                    text: content,
                    lines: start..end,
                });
            } else if let Some(name) = file_name(info) {
                let files = cases.last_mut().map_or(&mut shared, |case| &mut case.files);
                files.retain(|file| file.name != name);
                files.push(File { name: name.to_owned(), text: content });
            }
        }
        match cases.iter().find(|case| case.consoles.is_empty()) {
            Some(case) => Err(format!("{}: `{}` has no console block", path.display(), case.name)),
            None if cases.is_empty() => Err(format!("{}: no cases", path.display())),
            None => Ok(Self { cases }),
        }
    }
}

/// The backticks that open a block.
fn fence(line: &str) -> Option<&str> {
    let length = line.bytes().take_while(|b| *b == b'`').count();
    (length >= 3).then(|| &line[..length])
}

/// Returns the last word if it contains a dot or a slash, which language names never do.
fn file_name(info: &str) -> Option<&str> {
    info.split_whitespace().next_back().filter(|word| word.contains(['.', '/']))
}
