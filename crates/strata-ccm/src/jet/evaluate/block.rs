//! `block` and `yield`.

use strata_value::{Key, Value};

use super::Renderer;
use crate::jet::ast::{Block, Expression, List, Parameter, Yield};
use crate::jet::error::{Error, ErrorKind, Location, Result};
use crate::jet::term::Term;

/// The content that a caller passes to a block.
#[derive(Clone, Copy)]
pub(super) struct Content<'t> {
    list: &'t List,
    /// The scope where it was written.
    scope: usize,
    /// The enclosing block's content.
    outer: Option<usize>,
}

impl<'t> Renderer<'t> {
    /// Renders the last block defined with this name, using its default arguments.
    pub(super) fn render_block(&mut self, name: Key, location: Location) -> Result<()> {
        let block = self.block(name, location)?;
        let given = block.content.as_ref();
        self.run_block(block, &block.parameters, block.context.as_ref(), given)
    }

    pub(super) fn render_yield(&mut self, yield_statement: &'t Yield) -> Result<()> {
        let block = self.block(yield_statement.name, yield_statement.location)?;
        let given = yield_statement.content.as_ref();
        self.run_block(block, &yield_statement.arguments, yield_statement.context.as_ref(), given)
    }

    fn block(&mut self, name: Key, location: Location) -> Result<&'t Block> {
        self.budget.here = location;
        self.template.blocks.get(&name).ok_or_else(|| {
            let message = format!("unknown block `{name}`");
            Error::new(ErrorKind::UnknownName, location, message)
                .hint(format!("define it with `block {name}()`"))
        })
    }

    fn run_block(
        &mut self,
        block: &'t Block,
        arguments: &'t [Parameter],
        context: Option<&'t Expression>,
        given: Option<&'t List>,
    ) -> Result<()> {
        // A block without parameters shares its caller's scope.
        let has_scope = !block.parameters.is_empty() || !arguments.is_empty();
        if has_scope {
            self.scopes.open();
            self.bind(block, arguments)?;
        }
        let before = self.content;
        if let Some(list) = given {
            let scope = self.scopes.current();
            self.contents.push(Content { list, scope, outer: before });
            self.content = Some(self.contents.len() - 1);
        }
        self.list_with_context(&block.body, context)?;
        if given.is_some() {
            self.contents.pop();
            self.content = before;
        }
        if has_scope {
            self.scopes.close();
        }
        Ok(())
    }

    /// Binds the arguments, then fills in defaults.
    fn bind(&mut self, block: &'t Block, arguments: &'t [Parameter]) -> Result<()> {
        for argument in arguments {
            let Some(value) = &argument.value else {
                let name = argument.name.map_or_else(String::new, |name| name.to_string());
                let message = format!("the parameter `{name}` has no value");
                return Err(Error::new(ErrorKind::Call, argument.location, message)
                    .hint(format!("write `{name}=…`")));
            };
            let value = self.expression(value)?;
            if let Some(name) = argument.name {
                self.scopes.declare(name, value);
            }
        }
        for parameter in &block.parameters {
            let Some(name) = parameter.name.filter(|name| !self.scopes.declares(*name)) else {
                continue;
            };
            let value = match &parameter.value {
                Some(default) => self.expression(default)?,
                None => Term::Value(Value::bool(false)),
            };
            self.scopes.declare(name, value);
        }
        Ok(())
    }

    /// Runs `yield content`, which prints nothing if the caller passed no content.
    pub(super) fn render_content(&mut self, context: Option<&'t Expression>) -> Result<()> {
        let Some(given) = self.content.and_then(|at| self.contents.get(at).copied()) else {
            return Ok(());
        };
        let before = (self.scopes.current(), self.content);
        self.scopes.enter(given.scope);
        self.content = given.outer;
        self.list_with_context(given.list, context)?;
        self.scopes.enter(before.0);
        self.content = before.1;
        Ok(())
    }

    fn list_with_context(&mut self, list: &'t List, context: Option<&'t Expression>) -> Result<()> {
        let Some(context) = context else {
            self.list(list)?;
            return Ok(());
        };
        let inner = self.expression(context)?;
        let outer = std::mem::replace(&mut self.context, inner);
        self.list(list)?;
        self.context = outer;
        Ok(())
    }
}
