//! Unified diffs for `--diff`.

use similar::{Algorithm, DiffOp, DiffTag, capture_diff_slices, group_diff_ops};

use crate::output::brief::painted;

const CONTEXT: usize = 3;

/// Formatting seldom adds or removes a line, so lines are usually compared by position.
pub(crate) fn formatted(name: &str, old: &str, new: &str, color: bool) -> String {
    if old.lines().count() != new.lines().count() {
        return unified(name, "formatted", [old, new], steps(old, new), color);
    }
    let same: Vec<_> = lines(old).iter().zip(lines(new)).map(|(old, new)| *old == new).collect();
    let mut next = 0;
    let steps = same.chunk_by(bool::eq).map(|run| {
        let (old_index, new_index, len) = (next, next, run.len());
        next += len;
        if run[0] {
            DiffOp::Equal { old_index, new_index, len }
        } else {
            DiffOp::Replace { old_index, old_len: len, new_index, new_len: len }
        }
    });
    unified(name, "formatted", [old, new], steps.collect(), color)
}

/// Finds the steps between the [`lines`] of two texts. As in git, the search takes nearly linear time, and so
/// may miss the fewest steps if very many lines change.
pub(crate) fn steps(old: &str, new: &str) -> Vec<DiffOp> {
    capture_diff_slices(Algorithm::Myers, &lines(old), &lines(new))
}

/// Shows the steps between the [`lines`] of an old and a new text.
pub(crate) fn unified(
    name: &str,
    state: &str,
    texts: [&str; 2],
    steps: Vec<DiffOp>,
    color: bool,
) -> String {
    let name = crate::report::one_line(name);
    let [old, new] = texts.map(lines);
    let mut out = Painter { color, out: String::new() };
    out.line("1", &format!("--- {name}"));
    out.line("1", &format!("+++ {name} ({state})"));
    for hunk in group_diff_ops(steps, CONTEXT) {
        let [from, to] = [DiffOp::old_range, DiffOp::new_range].map(|side| {
            let len: usize = hunk.iter().map(|step| side(step).len()).sum();
            format!("{},{len}", side(&hunk[0]).start + len.min(1))
        });
        out.line("36", &format!("@@ -{from} +{to} @@"));
        for step in hunk {
            if step.tag() == DiffTag::Equal {
                out.content("", ' ', &old[step.old_range()]);
            } else {
                out.content("31", '-', old.get(step.old_range()).unwrap_or_default());
                out.content("32", '+', new.get(step.new_range()).unwrap_or_default());
            }
        }
    }
    out.out
}

pub(crate) fn lines(text: &str) -> Vec<&str> {
    text.split_inclusive('\n').collect()
}

struct Painter {
    color: bool,
    out: String,
}

impl Painter {
    fn line(&mut self, style: &str, text: &str) {
        self.out.extend([&painted(text, style, self.color), "\n"]);
    }

    fn content(&mut self, style: &str, sign: char, lines: &[&str]) {
        for line in lines {
            let text = line.strip_suffix('\n');
            self.line(style, &format!("{sign}{}", text.unwrap_or(line)));
            if text.is_none() {
                self.line("", "\\ No newline at end of file");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use similar::DiffTag;

    use super::{formatted, lines, steps};

    #[test]
    fn distant_changes_are_hunks_of_their_own() {
        let old = "a=1\n".to_owned() + &"\n".repeat(7) + "b=2\n\nc=3";
        let new = old.replace('=', " = ");
        let expected = "--- f\n+++ f (formatted)\n@@ -1,4 +1,4 @@\n-a=1\n+a = 1\n \n \n \n\
             @@ -6,6 +6,6 @@\n \n \n \n-b=2\n+b = 2\n \n-c=3\n\\ No newline at end of file\n\
             +c = 3\n\\ No newline at end of file\n";
        assert_eq!(formatted("f", &old, &new, false), expected);
    }

    /// Checks that the steps lead from the old text to the new, and counts the lines that they change.
    fn changed_lines(old: &str, new: &str) -> usize {
        let old_lines = lines(old);
        let new_lines = lines(new);
        let mut rebuilt = String::new();
        let mut changed = 0;
        for step in steps(old, new) {
            if step.tag() == DiffTag::Equal {
                rebuilt += &old_lines[step.old_range()].concat();
            } else {
                rebuilt += &new_lines[step.new_range()].concat();
                changed += step.old_range().len() + step.new_range().len();
            }
        }
        assert_eq!(rebuilt, new);
        changed
    }

    #[test]
    fn long_texts_get_few_changes() {
        let numbered: Vec<_> = (0..1000).map(|number| format!("{number}\n\n")).collect();
        let text = numbered.concat();
        assert_eq!(changed_lines(&text, &numbered[300..].concat()), 600);
        assert_eq!(changed_lines(&text, &text.replace("77\n", "x\n")), 20);
        let rotated = numbered[10..].concat() + &numbered[..10].concat();
        assert_eq!(changed_lines(&text, &rotated), 40);
        let same = "a\n".repeat(1000);
        assert_eq!(changed_lines(&same, &format!("{same}b\n")), 1);
    }

    #[test]
    fn colors_wrap_whole_lines() {
        let diff = formatted("f", "a=1\n", "a = 1\n", true);
        assert!(diff.ends_with("\x1b[31m-a=1\x1b[0m\n\x1b[32m+a = 1\x1b[0m\n"), "{diff:?}");
    }
}
