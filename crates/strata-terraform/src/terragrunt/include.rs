//! Opens the `include` blocks of a file (Terragrunt, "`include`").
//!
//! An include names another file, whose inputs and settings are merged under the including file's.
//! If it is *exposed*, the including file can also read its values through the variable `include`.

use strata_diagnostics::Diagnostics;
use strata_files::{Files as _, path};
use strata_value::Value;

use super::evaluate::{Config, inputs_and_settings};
use super::file::{Block, invalid};
use super::frame::Frame;
use super::functions::FunctionContext;
use super::merge::Strategy;
use super::session::Session;
use super::{EnvFallback, bool_member, dependency, resolved, string_member};
use crate::configuration::object;

/// An `include` block, with the file that it names.
pub(super) struct Include {
    /// The label of the block. It is empty if the block has none.
    name: String,
    /// An absolute path, or an unknown value.
    path: Value,
    /// The frame of the included file, or `None` if the path is unknown.
    pub frame: Option<Frame>,
    is_exposed: bool,
    /// The `merge_strategy`, or `None` for `no_merge`.
    pub strategy: Option<Strategy>,
    /// The parts of the included file that have been evaluated so far.
    pub config: Config,
}

/// The facts about an include that functions such as `path_relative_to_include` need.
#[derive(Clone)]
pub(super) struct IncludeLocation {
    pub name: String,
    /// The directory of the included file, or `None` if the path is unknown.
    pub directory: Option<String>,
}

impl Include {
    /// Evaluates a block of the file in `directory`, and the locals of the file that the block names.
    ///
    /// If the include is exposed, it also evaluates the rest, because the locals of the including
    /// file may use that.
    pub(super) fn open(
        block: &Block,
        including: &Frame,
        directory: &str,
    ) -> Result<Self, Diagnostics> {
        let mut include = Self::of_block(block, including, directory)?;
        let session = &including.session;
        if session.env_fallback == EnvFallback::Tolerant
            && include.path.as_str().is_some_and(|path| !session.exists(path))
        {
            include.path = Value::dynamic();
        }
        let Some(path) = include.path.as_str() else {
            for branch in &block.path_branches {
                including.may_evaluate(branch);
            }
            // The file that was not read may set any input.
            include.config.inputs.unknown_rest = Some(Value::dynamic().at(include.path.origin()));
            return Ok(include);
        };
        let context = FunctionContext::new(&including.session, directory, vec![include.location()]);
        let mut frame = Frame::new(path, context)?;
        if frame.file.has_includes() {
            let hint = "includes do not nest; put both into the unit";
            return Err(invalid(block.span, "the included file has an `include` itself", hint));
        }
        include.config.locals = frame.locals()?;
        if include.is_exposed {
            let blocks = frame.blocks(&frame.file.dependencies)?;
            frame.define("dependency", dependency::variable(&including.session, &blocks));
            dependency::note_outputs(&frame, &blocks, directory);
            match inputs_and_settings(&frame, include.config.locals.clone()) {
                Ok(config) => include.config = config,
                Err(errors) if include.strategy.is_none() => return Err(errors),
                // The file may need a dependency of the unit. A merged include is evaluated again with
                // all dependencies, which reports the errors that remain.
                Err(_) => {}
            }
        }
        include.frame = Some(frame);
        Ok(include)
    }

    /// Evaluates the attributes of the block, without reading the file that it names.
    fn of_block(block: &Block, including: &Frame, directory: &str) -> Result<Self, Diagnostics> {
        let attributes = Value::object(including.body(&block.body)?);
        let strategy = match string_member(&attributes, "merge_strategy").unwrap_or("shallow") {
            "shallow" => Some(Strategy::Shallow),
            "deep" => Some(Strategy::Deep),
            "no_merge" => None,
            _ => {
                let hint = "write `shallow`, `deep` or `no_merge`";
                return Err(invalid(block.span, "the `merge_strategy` is not valid", hint));
            }
        };
        let path = match attributes.member("path") {
            Some(path) if !path.is_known() || path.as_str().is_some() => path,
            _ => return Err(invalid(block.span, "the include has no `path`", "name a file")),
        };
        Ok(Self {
            name: block.label.as_ref().map_or_default(ToString::to_string),
            path: match path.as_str() {
                Some(written) => Value::string(resolved(directory, written)),
                None => path.clone(),
            },
            frame: None,
            is_exposed: bool_member(&attributes, "expose") == Some(true),
            strategy,
            config: Config::default(),
        })
    }

    pub(super) fn location(&self) -> IncludeLocation {
        let directory = self.path.as_str().map(path::parent).map(str::to_owned);
        IncludeLocation { name: self.name.clone(), directory }
    }

    fn to_value(&self, session: &Session) -> Value {
        match self.frame {
            Some(_) => self.config.to_value(session),
            None => Value::dynamic().at(self.path.origin()),
        }
    }
}

/// Returns the value of the variable `include`: an object with each exposed include under its name.
///
/// If the only include has no name, the variable is that include itself.
pub(super) fn variable(session: &Session, includes: &[Include]) -> Value {
    if let [only] = includes
        && only.name.is_empty()
        && only.is_exposed
    {
        return only.to_value(session);
    }
    let mut exposed = Vec::new();
    for include in includes {
        if include.is_exposed {
            exposed.push((include.name.as_str(), include.to_value(session)));
        }
    }
    object(exposed)
}
