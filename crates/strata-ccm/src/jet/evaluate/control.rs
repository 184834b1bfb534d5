//! Statements and control flow.

use strata_value::{Key, Marks, Value};

use super::Renderer;
use crate::jet::ast::{Branch, Catch, List, Range, RangeVariables, Statement};
use crate::jet::error::{Error, ErrorKind, Location, Result};
use crate::jet::term::Term;

impl<'t> Renderer<'t> {
    /// A statement list has one scope, which its first declaration opens.
    pub(super) fn statement(
        &mut self,
        statement: &'t Statement,
        has_scope: &mut bool,
        returned: &mut bool,
    ) -> Result<()> {
        match statement {
            Statement::Text(location) => {
                self.budget.here = *location;
                let text = &self.text[location.range()];
                self.push(text)?;
            }
            Statement::Action { set, pipe } => {
                if let Some(set) = set {
                    if set.declares && !*has_scope {
                        self.scopes.open();
                        *has_scope = true;
                    }
                    self.assign(set)?;
                }
                if let Some(pipe) = pipe {
                    self.pipe(pipe)?;
                }
            }
            Statement::If { branches, otherwise } => {
                self.branches(branches, otherwise, returned)?;
            }
            Statement::Range(range) => self.range(range, returned)?,
            Statement::Try { body, catch } => *returned = self.try_catch(body, catch.as_ref())?,
            Statement::Block { name, location } => self.render_block(*name, *location)?,
            Statement::Yield(yield_statement) => self.render_yield(yield_statement)?,
            Statement::Content { context } => self.render_content(context.as_ref())?,
            Statement::Include { name } => {
                self.expression(name)?;
                let message = "`include` is not supported";
                return Err(Error::new(ErrorKind::NoTemplates, name.location, message)
                    .hint("use `template(\"name.jet\")` to render a file"));
            }
            Statement::Return(value) => {
                *returned = !self.expression(value)?.is_missing();
            }
        }
        Ok(())
    }

    fn branches(
        &mut self,
        branches: &'t [Branch],
        otherwise: &'t List,
        returned: &mut bool,
    ) -> Result<()> {
        let mut scopes = 0;
        let mut chosen = otherwise;
        for branch in branches {
            if let Some(set) = &branch.set {
                if set.declares {
                    self.scopes.open();
                    scopes += 1;
                }
                self.assign(set)?;
            }
            let condition = self.expression(&branch.condition)?;
            if self.test_condition(&condition) {
                chosen = &branch.body;
                break;
            }
        }
        if !chosen.is_empty() {
            *returned = self.list(chosen)?;
        }
        for _ in 0..scopes {
            self.scopes.close();
        }
        Ok(())
    }

    fn range(&mut self, range: &'t Range, returned: &mut bool) -> Result<()> {
        let over = self.expression(&range.over)?;
        self.budget.here = range.over.location;
        let mut items = Items::of(over, range.over.location)?;
        self.marks |= items.marks;
        let declares = range.variables.as_ref().is_some_and(|variables| variables.declares);
        if declares {
            self.scopes.open();
        }
        let context = self.context.clone();
        let mut is_empty = true;
        while let Some((index, element)) = items.next() {
            is_empty = false;
            if *returned {
                break;
            }
            self.budget.here = range.over.location;
            self.budget.spend(1)?;
            match &range.variables {
                None => self.context = element,
                Some(variables) => self.set_loop_variables(variables, index, element)?,
            }
            *returned = self.list(&range.body)?;
        }
        if is_empty && !range.otherwise.is_empty() {
            *returned = self.list(&range.otherwise)?;
        }
        self.context = context;
        if declares {
            self.scopes.close();
        }
        Ok(())
    }

    /// With one variable, `.` becomes the element. With two, `.` is unchanged.
    fn set_loop_variables(
        &mut self,
        variables: &'t RangeVariables,
        index: Term,
        element: Term,
    ) -> Result<()> {
        self.set(variables.declares, &variables.index, index)?;
        if let Some(target) = &variables.element {
            return self.set(variables.declares, target, element);
        }
        self.context = element;
        Ok(())
    }

    /// If `body` fails, discards its output and scopes and runs the handler.
    fn try_catch(&mut self, body: &'t List, catch: Option<&'t Catch>) -> Result<bool> {
        let (out, depth) = (self.out.len(), self.budget.depth());
        let (scopes, scope) = (self.scopes.count(), self.scopes.current());
        let (contents, shown) = (self.contents.len(), self.content);
        let context = self.context.clone();
        let error = match self.list(body) {
            Err(error) if error.kind().can_be_caught() => error,
            done => return done,
        };
        self.out.truncate(out);
        self.budget.return_to(depth);
        self.scopes.return_to(scopes, scope);
        self.contents.truncate(contents);
        self.content = shown;
        self.context = context;
        let Some(catch) = catch else { return Ok(false) };
        let Some(name) = catch.error else { return self.list(&catch.body) };
        self.scopes.open();
        self.scopes.declare(name, Term::Error(Value::string(error.into_message())));
        let returned = self.list(&catch.body)?;
        self.scopes.close();
        Ok(returned)
    }
}

struct Items {
    source: Source,
    next: usize,
    /// The collection's marks.
    marks: Marks,
}

enum Source {
    Elements(Value),
    /// Sorted by key.
    Entries(Vec<(Key, Value)>),
    Integers {
        from: i64,
        count: u64,
    },
}

impl Items {
    fn of(term: Term, location: Location) -> Result<Self> {
        let refuse = |what: &str| {
            let message = format!("cannot range over {what}");
            Err(Error::new(ErrorKind::Operand, location, message)
                .hint("use a list, a map or `ints(from, to)`, or check with `isset` first"))
        };
        let value = match term {
            Term::Integers(from, to) => {
                let source = Source::Integers { from, count: to.abs_diff(from) };
                return Ok(Self { source, next: 0, marks: Marks::NONE });
            }
            Term::Value(value) => value,
            other => return refuse(&other.phrase()),
        };
        let (value, marks) = value.unmark();
        let source = match (value.as_seq(), value.as_map()) {
            (Some(_), _) => Source::Elements(value),
            (_, Some(map)) => {
                let entries = map.sorted().into_iter();
                Source::Entries(entries.map(|e| (e.key, e.value.clone())).collect())
            }
            _ => return refuse(&value.kind_phrase()),
        };
        Ok(Self { source, next: 0, marks })
    }

    /// The index or key, and the element.
    fn next(&mut self) -> Option<(Term, Term)> {
        let at = self.next;
        self.next += 1;
        let index = || Value::int(at.cast_signed() as i64);
        let (index, element) = match &self.source {
            Source::Elements(list) => (index(), list.as_seq()?.get(at)?.clone()),
            Source::Entries(entries) => {
                let (key, value) = entries.get(at)?;
                (key.to_value(), value.clone())
            }
            Source::Integers { from, count } => {
                let offset = Some(at as u64).filter(|at| at < count)?;
                (index(), Value::int(from.wrapping_add_unsigned(offset)))
            }
        };
        Some((Term::Value(index.marked(self.marks)), Term::Value(element.marked(self.marks))))
    }
}
