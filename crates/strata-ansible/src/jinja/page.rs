//! Renders a file piece by piece, so that one unknown value hides no other line.
//!
//! A statement that cannot be evaluated stands for itself. The branches of an unknown condition and the body of an
//! unknown loop appear once, and are *in doubt*:
//!
//! ```text
//! listen «ansible_default_ipv4.address»:443
//! «if ansible_os_family == 'Debian'»
//! user www-data
//! «end»
//! ```

use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use strata_value::Value;

use super::digest;
use super::parse::{self, Action, Statement, Syntax, Target};
use super::render::{Local, Output, Rendering, newlines};
use super::{Evaluator, Failure, Outcome, TemplateFile, limits, special};

/// A rendered file.
#[derive(Default)]
pub(crate) struct Page {
    pub pieces: Vec<Piece>,
    /// The first failure that no unknown condition may prevent, with the position of its piece.
    pub failure: Option<(Failure, usize)>,
    /// The file that is being rendered, and the number of its lines before the template.
    file: (Arc<str>, usize),
    /// The inputs of the conditions and the loops around the present statement.
    conditions: Vec<Rc<Inputs>>,
    /// Why the file may lack what is written now.
    doubt: Option<String>,
    bytes: usize,
    /// Whether the last piece is a value other than a string.
    ends_with_data: bool,
}

/// What one statement writes.
#[derive(Clone, Default)]
pub(crate) struct Piece {
    pub text: String,
    pub file: Arc<str>,
    pub line: usize,
    pub kind: PieceKind,
    /// Why the text is unknown, or why the file may lack it.
    pub doubt: Option<String>,
    pub is_optional: bool,
    pub is_secret: bool,
    /// The ranges of the text that are computed from a guessed secret.
    pub guessed: Vec<Range<usize>>,
    /// The variables behind its text.
    pub names: Vec<String>,
    /// Those behind the conditions and the loops around it.
    pub conditions: Vec<String>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum PieceKind {
    #[default]
    Verbatim,
    Computed,
    /// With a number that changes with the known values which it reads.
    Unknown(u64),
}

/// What an expression has read.
#[derive(Clone, Default)]
pub(super) struct Inputs {
    names: Vec<String>,
    values: Vec<Value>,
    is_secret: bool,
    /// The evaluator's count of secrets at the start.
    secrets_before: u64,
}

impl Inputs {
    pub(super) fn as_secret(&self) -> Self {
        Self { is_secret: true, ..self.clone() }
    }
}

impl Output<'_> {
    /// Lets `work` write under a condition with these inputs.
    pub(super) fn under<T>(
        &mut self,
        inputs: Option<Rc<Inputs>>,
        work: impl FnOnce(&mut Self) -> T,
    ) -> T {
        if let Self::Page(page) = self {
            page.conditions.push(inputs.unwrap_or_default());
        }
        let result = work(self);
        if let Self::Page(page) = self {
            page.conditions.pop();
        }
        result
    }
}

impl Page {
    pub(crate) fn of(piece: Piece) -> Self {
        Self { pieces: vec![piece], ..Self::default() }
    }

    fn add(&mut self, text: String, line: usize, kind: PieceKind, inputs: &Inputs) -> Outcome<()> {
        self.bytes += text.len();
        let mut conditions = Vec::new();
        for outer in self.conditions.iter().rev() {
            add_new(&mut conditions, &outer.names);
        }
        self.pieces.push(Piece {
            text,
            file: Arc::clone(&self.file.0),
            line: self.file.1 + line,
            kind,
            doubt: self.doubt.clone(),
            is_optional: self.doubt.is_some(),
            is_secret: inputs.is_secret && kind == PieceKind::Computed,
            guessed: Vec::new(),
            names: inputs.names.clone(),
            conditions,
        });
        if self.bytes > limits::MAX_BYTES { Err(limits::too_large()) } else { Ok(()) }
    }

    /// Returns the position of the new piece.
    fn add_unknown(
        &mut self,
        tag: &str,
        line: usize,
        inputs: &Inputs,
        reason: &str,
    ) -> Outcome<usize> {
        self.add(format!("«{tag}»"), line, PieceKind::Unknown(digest(&inputs.values)), inputs)?;
        let position = self.pieces.len() - 1;
        self.pieces[position].doubt = Some(reason.to_owned());
        Ok(position)
    }

    /// Says why a statement is unknown, and keeps a certain failure.
    fn note(&mut self, failure: Failure, inputs: &Inputs) -> String {
        let failure = if inputs.is_secret { failure.without_names() } else { failure };
        let reason = failure.reason();
        if self.doubt.is_none() && !matches!(failure, Failure::Unknown(_)) {
            self.failure.get_or_insert((failure, self.pieces.len()));
        }
        reason
    }

    /// Whether the pieces before a position end with a whole line.
    fn starts_line(&self, position: usize) -> bool {
        let last = self.pieces[..position].iter().rfind(|piece| !piece.text.is_empty());
        last.is_none_or(|piece| piece.text.ends_with('\n'))
    }

    /// Gives the marks of a doubtful block lines of their own, if each branch has only whole lines.
    fn break_after(&mut self, marks: &[usize]) {
        let is_whole = |(at, mark): (usize, &usize)| {
            self.starts_line(*mark) || at > 0 && marks[at - 1] + 1 == *mark
        };
        if marks.iter().enumerate().all(is_whole) {
            for mark in marks {
                self.pieces[*mark].text.push('\n');
            }
        }
    }
}

impl Evaluator<'_> {
    /// Renders a file as the module `template` does, or the `content` of a task.
    pub(crate) fn page(&self, file: &TemplateFile, first_line: usize, syntax: Syntax) -> Page {
        self.budget.restart();
        let (text, syntax) = parse::without_header(&file.text, syntax);
        let lines_before = first_line - 1 + usize::from(text.len() < file.text.len());
        let template = self.templates.parsed(text, syntax);
        let mut rendering = Rendering::new(self, &template, syntax);
        rendering.trace = Some(RefCell::default());
        let mut page = Page::default();
        let mut result = rendering.write_file(file, lines_before, &mut page);
        // Ansible does not turn a lone value into a string as it does with several.
        if page.pieces.len() == 1 && page.ends_with_data {
            result = Err(Failure::Unknown("the template gives no string".to_owned()));
        }
        if let Err(failure) = result {
            page = Page::default();
            let reason = page.note(failure, &Inputs::default());
            page.pieces.push(Piece {
                names: template.mentions.variables.iter().cloned().collect(),
                ..Piece::of_unknown_file(&file.path, lines_before + 1, text.as_bytes(), reason)
            });
            return page;
        }
        // Jinja without any output gives `None`, which the module writes as an empty file.
        if page.pieces.is_empty() && super::is_template(text) {
            return page;
        }
        let last_pieces = page.pieces.iter().rev().take(newlines(text) + 1).rev();
        let end: String = last_pieces.map(|piece| piece.text.as_str()).collect();
        let missing = "\n".repeat(newlines(text).saturating_sub(newlines(&end)));
        let (file, line) = (Arc::clone(&file.path), lines_before + text.lines().count());
        let may_be_empty = page.pieces.iter().all(|piece| piece.doubt.is_some())
            && page.pieces.iter().any(|piece| piece.is_optional);
        if may_be_empty && !missing.is_empty() {
            let reason = "line breaks, unless the file is empty".to_owned();
            let text = format!("«{reason}»");
            page.pieces.push(Piece {
                text,
                ..Piece::of_unknown_file(&file, line, missing.as_bytes(), reason)
            });
        } else {
            page.pieces.push(Piece { text: missing, file, line, ..Piece::default() });
        }
        page
    }
}

impl Piece {
    /// Stands for all of a file. `source` is what it is made from.
    pub(crate) fn of_unknown_file(
        file: &Arc<str>,
        line: usize,
        source: &[u8],
        reason: String,
    ) -> Self {
        Self {
            text: format!("«{reason}»\n"),
            file: Arc::clone(file),
            line,
            kind: PieceKind::Unknown(digest(source)),
            doubt: Some(reason),
            ..Self::default()
        }
    }
}

impl<'r> Rendering<'r> {
    pub(super) fn write_file(
        &mut self,
        file: &TemplateFile,
        lines_before: usize,
        page: &mut Page,
    ) -> Outcome<()> {
        if self.template.mutations.is_open {
            return Err(Failure::Unknown("the template changes a value in place".to_owned()));
        }
        let statements = self.statements()?;
        let outer = std::mem::replace(&mut page.file, (Arc::clone(&file.path), lines_before));
        let result = self.run(statements, &mut Output::Page(page));
        page.file = outer;
        result
    }

    /// It fails only at a limit.
    pub(super) fn perform_on_page(
        &mut self,
        statement: &'r Statement,
        page: &mut Page,
    ) -> Outcome<()> {
        if let Some(pieces) = self.shared_pieces(statement, page) {
            page.bytes += pieces.iter().map(|piece| piece.text.len()).sum::<usize>();
            page.pieces.extend(pieces);
            page.ends_with_data = false;
            return Ok(());
        }
        self.trace = Some(RefCell::new(self.new_inputs()));
        match self.perform(statement, &mut Output::Page(page)) {
            Ok(()) => Ok(()),
            Err(failure) => self.stand_in(statement, failure, page),
        }
    }

    /// Returns `None` unless a statement is a loop that many hosts may have, and that does not fail.
    fn shared_pieces(&self, statement: &Statement, page: &Page) -> Option<Vec<Piece>> {
        let is_loop = matches!(statement.action, Action::For(_));
        if !is_loop || page.doubt.is_some() || !page.starts_line(page.pieces.len()) {
            return None;
        }
        let conditions: Vec<_> = page.conditions.iter().map(|inputs| &inputs.names).collect();
        let context = format!("{:?} {conditions:?}", page.file);
        let (is_whole, pieces) = self.shared_loop(statement, &context, &|own, statement| {
            let (file, conditions) = (page.file.clone(), page.conditions.clone());
            let mut part = Page { file, conditions, ..Page::default() };
            let has_ended = own.perform_on_page(statement, &mut part).is_ok();
            let is_whole = has_ended && part.failure.is_none() && !part.ends_with_data;
            (Value::bool(is_whole), part.pieces)
        })?;
        (is_whole == Value::bool(true)).then_some(pieces)
    }

    pub(super) fn print_on_page(
        &self,
        statement: &Statement,
        value: &Value,
        page: &mut Page,
    ) -> Outcome<()> {
        let mut text = String::new();
        let guessed = self.append_printed(&mut text, value)?;
        page.ends_with_data = value.as_seq().is_some() || value.as_map().is_some();
        let kind = if statement.tag.is_empty() { PieceKind::Verbatim } else { PieceKind::Computed };
        page.add(text, statement.line, kind, &self.inputs().unwrap_or_default())?;
        if let Some(piece) = page.pieces.last_mut().filter(|_| kind == PieceKind::Computed) {
            piece.guessed = guessed;
        }
        Ok(())
    }

    /// Writes what is known of a statement that has failed.
    fn stand_in(
        &mut self,
        statement: &'r Statement,
        failure: Failure,
        page: &mut Page,
    ) -> Outcome<()> {
        let Statement { action, line, tag } = statement;
        let inputs = self.inputs().unwrap_or_default();
        let had_failure = page.failure.is_some();
        let reason = page.note(failure, &inputs);
        let unknown = special::new(special::UNKNOWN, reason.as_str());
        let (first, second) = match action {
            Action::If { then, otherwise, .. } => (then, otherwise),
            Action::For(node) => (&node.body, &node.otherwise),
            Action::Print(_) | Action::Include { .. } => {
                return page.add_unknown(tag, *line, &inputs, &reason).map(drop);
            }
            Action::Set(target, _) | Action::SetBlock(target, _) | Action::Macro(target, _) => {
                self.forget(target, &unknown, &inputs);
                if page.failure.is_some() && !had_failure {
                    page.add_unknown(tag, *line, &inputs, &reason)?;
                }
                return Ok(());
            }
            Action::Import { targets, .. } => {
                for (target, _) in targets {
                    self.forget(target, &unknown, &inputs);
                }
                return page.add_unknown(tag, *line, &inputs, &reason).map(drop);
            }
        };
        let outer_doubt = page.doubt.replace(reason.clone());
        let (outer_locals, position) = (self.locals.len(), self.position);
        let mut assigned = Vec::new();
        let mut marks = Vec::new();
        for (mark, branch) in [(tag.as_str(), first), ("else", second)] {
            if !marks.is_empty() && branch.is_empty() {
                break;
            }
            marks.push(page.add_unknown(mark, *line, &inputs, &reason)?);
            self.forget_namespaces();
            if let Action::For(node) = action {
                self.position = None;
                self.forget(&node.target, &unknown, &inputs);
            }
            Output::Page(page).under(Some(Rc::clone(&inputs)), |out| self.run(branch, out))?;
            assigned.extend(self.locals.drain(outer_locals..));
        }
        marks.push(page.add_unknown("end", *line, &Inputs::default(), &reason)?);
        page.break_after(&marks);
        page.doubt = outer_doubt;
        self.position = position;
        // Unlike a loop, a condition has no names of its own.
        for local in assigned.into_iter().filter(|_| matches!(action, Action::If { .. })) {
            self.locals.push(Local { value: unknown.clone(), ..local });
        }
        Ok(())
    }

    fn forget(&mut self, target: &'r Target, unknown: &Value, inputs: &Rc<Inputs>) {
        self.forget_namespaces();
        match target {
            Target::Name(name) => {
                let inputs = Some(Rc::clone(inputs));
                self.locals.push(Local { name, value: unknown.clone(), inputs });
            }
            Target::Several(targets) => {
                for target in targets {
                    self.forget(target, unknown, inputs);
                }
            }
            Target::Attribute { .. } => {}
        }
    }

    pub(super) fn forget_namespaces(&mut self) {
        if self.template.mutations.has_attributes {
            self.namespaces.clear();
        }
    }

    // The trace.

    pub(super) fn new_inputs(&self) -> Inputs {
        Inputs { secrets_before: self.evaluator.secrets_read.get(), ..Inputs::default() }
    }

    /// Returns what the present statement has read so far, if this is a file.
    pub(super) fn inputs(&self) -> Option<Rc<Inputs>> {
        let mut inputs = self.trace.as_ref()?.borrow().clone();
        inputs.is_secret = self.evaluator.secrets_read.get() > inputs.secrets_before;
        Some(Rc::new(inputs))
    }

    /// Takes note of a variable, or of a local with its own inputs.
    pub(super) fn add_input(&self, name: &str, value: &Value, local: Option<&Local<'_>>) {
        let Some(trace) = &self.trace else { return };
        let mut trace = trace.borrow_mut();
        match local.map(|local| &local.inputs) {
            None => add_new(&mut trace.names, &[name.to_owned()]),
            Some(None) => {}
            Some(Some(inputs)) => {
                add_new(&mut trace.names, &inputs.names);
                if inputs.is_secret {
                    self.evaluator.count_secret();
                }
                if special::is_failure(value) {
                    trace.values.extend(inputs.values.iter().cloned());
                }
            }
        }
        // Any new host changes `groups`.
        if !special::is_failure(value) && name != "groups" {
            trace.values.push(value.clone());
        }
    }

    pub(super) fn add_inputs(&self, inner: Option<RefCell<Inputs>>) {
        if let Some((trace, inner)) = self.trace.as_ref().zip(inner) {
            let (mut trace, inner) = (trace.borrow_mut(), inner.into_inner());
            add_new(&mut trace.names, &inner.names);
            trace.values.extend(inner.values);
        }
    }
}

pub(crate) fn add_new(names: &mut Vec<String>, more: &[String]) {
    for name in more {
        if !names.contains(name) {
            names.push(name.clone());
        }
    }
}
