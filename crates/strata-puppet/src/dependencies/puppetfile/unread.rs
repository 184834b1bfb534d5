//! Notes what the statements that Strata does not follow may do.

use std::fmt::Debug;

use strata_ruby::changes_its_receiver;
use strata_ruby::syntax::{Kind, Node};

use super::script::{Damaged, Script, first_word, without_layout};
use super::{Reader, directive, variable};
use crate::dependencies::{Unread, owner_and_name};

const IN_BLOCK: &str = "it is in a block, which only Ruby can run";

enum Effect {
    /// It lists the module with this title.
    Module(String),
    Directory,
    Variables(Vec<String>),
    /// It neither lists a module nor moves one.
    Harmless,
    /// It may list any module.
    Unknown,
}

impl Reader {
    /// Reports a statement, and each directive and assignment within it.
    pub(super) fn skip(&mut self, statement: &Node, reason: &str, script: &Script) {
        let start = statement.span.start;
        let line = script.line(start as usize);
        // `mod 'a' if b` is about `a`.
        let mut leading = statement.descendants().filter(|it| it.span.start == start);
        let effect = leading.find_map(|it| self.effect(it)).unwrap_or(Effect::Unknown);
        self.add_unread(line, reason, effect, script.identity(statement));

        let mut inner: Vec<_> =
            statement.descendants().filter(|it| it.span.start != start).collect();
        inner.sort_by_key(|it| it.span.start);
        for node in inner {
            if let Some(effect) = self.effect(node) {
                let line = script.line(node.span.start as usize);
                self.add_unread(line, IN_BLOCK, effect, script.identity(node));
            }
        }
        // This shows how far the block reaches.
        if script.source(statement.span).lines().last().map(str::trim) == Some("end") {
            self.add_unread(
                script.line(statement.span.end as usize),
                IN_BLOCK,
                Effect::Harmless,
                "end",
            );
        }
    }

    pub(super) fn skip_damaged(&mut self, Damaged { line, text }: &Damaged) {
        let word = first_word(text);
        self.variables.remove(word);
        let effect = match word {
            "moduledir" => Effect::Directory,
            _ => damaged_title(text).map_or(Effect::Unknown, |it| Effect::Module(it.to_owned())),
        };
        self.add_unread(*line, "Strata cannot parse this", effect, without_layout(text));
    }

    fn effect(&self, node: &Node) -> Option<Effect> {
        Some(match (directive(node), &node.kind) {
            (Some(("mod", arguments)), _) => {
                let title = arguments.first().and_then(|it| self.text(it).ok());
                title.map_or(Effect::Unknown, Effect::Module)
            }
            (Some(("moduledir", _)), _) => Effect::Directory,
            (Some(("forge", _)), _) => Effect::Harmless,
            (_, Kind::Assign { target, .. } | Kind::Update { target, .. }) => {
                Effect::Variables(target.descendants().filter_map(variable).collect())
            }
            (_, Kind::Call(call)) if changes_its_receiver(call.name.as_str()?) => {
                // Other variables may hold the same string.
                let old = self.variables.get(&variable(call.receiver.as_ref()?)?)?;
                let holders = self.variables.iter().filter(|it| it.1 == old);
                Effect::Variables(holders.map(|it| it.0.clone()).collect())
            }
            _ => return None,
        })
    }

    fn add_unread(&mut self, line: usize, reason: &str, effect: Effect, code: impl Debug) {
        let may_list_modules = matches!(effect, Effect::Unknown);
        // It may use any of the variables. It may also end the file, so the modules before it count.
        let earlier = if may_list_modules { &self.found.modules[..] } else { &[] };
        let place = (earlier.len(), earlier.last().map(|it| &it.name));
        let identity =
            format!("{:?}", (code, &self.variables, &self.forge, &self.directory, place));

        let mut module = None;
        match effect {
            Effect::Module(title) => module = title.rsplit(['/', '-']).next().map(str::to_owned),
            Effect::Directory => {
                self.directory = Some(Err("Strata cannot tell the `moduledir`".to_owned()));
            }
            Effect::Variables(names) => self.variables.retain(|name, _| !names.contains(name)),
            Effect::Harmless | Effect::Unknown => {}
        }
        let reason = reason.to_owned();
        self.found.unread.push(Unread { line, reason, module, may_list_modules, identity });
    }
}

/// Finds the title in `mod 'TITLE' …`, unless a second `mod` may follow.
fn damaged_title(statement: &str) -> Option<&str> {
    let quoted = statement.strip_prefix("mod")?.trim_start_matches([' ', '(']);
    let (title, rest) = quoted.strip_prefix(['\'', '"'])?.split_once(['\'', '"'])?;
    let has_more = rest.split([' ', '\t', '\n', ';']).any(|it| first_word(it) == "mod");
    (owner_and_name(title).is_some() && !has_more).then_some(title)
}
