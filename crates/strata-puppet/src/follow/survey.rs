//! What a search must know about a file before it walks any. It does not depend on the value, so it can be kept.
//!
//! For a manifest, it says whether the file may read a value without naming it. Templates and Ruby are not walked at
//! all. Whatever such a *script* gets or reads may go into its result, and into all that it calls or conceals.

use strata_value::{Key, Origin, Value};

use super::calls::called;
use super::resources::{self, is_relationship};
use super::strings::{
    is_password, is_url_piece, may_build_url, may_have_credentials, pieces, tags,
    with_comments_closed, with_holes, with_marks,
};
use super::{ANY, Share, ShowDiff};
use crate::ast::Place;
use crate::functions::mentions::{Helper, Mentions};
use crate::functions::{Effect, FileUse, template_arguments};
use crate::lower::is_data_type;
use crate::tree::{Expr, Kind, nodes};
use crate::{Language, parser, ruby};

#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct Survey {
    /// Whether it computes the name of a variable or a function, and so may read any value.
    pub computes_names: bool,
    /// The functions that it calls by their names, if they are not built in.
    pub functions: Vec<Key>,
    /// The templates that it renders by their names.
    pub templates: Vec<Key>,
    /// Whether it computes the name of a template.
    pub computes_templates: bool,
    /// Its lookups of computed keys: the offset of each, and the text around the computed parts.
    pub computed_lookups: Vec<(usize, Vec<String>)>,
    /// The types and classes whose attributes it may read, in lower case. One may be [`ANY`].
    pub references: Vec<String>,
    pub amendments: Vec<Amendment>,
    pub has_url_piece: bool,
    /// Whether other code may render one of its strings, and that [is active](is_active_string).
    pub has_active_string: bool,

    // The rest is only for scripts.
    pub(super) variables: Vec<Key>,
    /// Whether `variables` are those of its caller, and not its parameters.
    pub(super) sees_caller: bool,
    /// Whether it may read any variable of its caller.
    pub(super) reads_scope: bool,
    /// How much of a value it may wrap, or make the password of a URL.
    pub(super) conceals: Share,
    /// Whether it has some sign of building a URL, although no tag is plainly its password.
    pub(super) may_build_url: bool,
    /// Whether it may put a value where no walk finds it, such as into a resource or another variable.
    pub(super) loses_values: bool,
    /// Whether a half-typed comment has swallowed a tag. The survey has that tag, but no catalog does.
    pub(super) has_open_comment: bool,
}

/// Defaults, an override or a collector that may set `show_diff`.
pub struct Amendment {
    /// In lower case, or [`ANY`].
    pub ty: String,
    /// Whether it changes only the resources that it names.
    pub is_override: bool,
    pub show_diff: ShowDiff,
}

impl Survey {
    /// `is_in_module` says whether the module of the file has a path such as `lib/web.rb`.
    pub fn of(
        path: &str,
        text: &str,
        language: Language,
        is_in_module: &dyn Fn(&str) -> bool,
    ) -> Self {
        if matches!(language, Language::Epp | Language::Erb)
            && let Some(closed) = with_comments_closed(text)
        {
            let survey = Self::of_text(path, &closed, language, is_in_module);
            return Self { has_open_comment: true, ..survey };
        }
        Self::of_text(path, text, language, is_in_module)
    }

    fn of_text(
        path: &str,
        text: &str,
        language: Language,
        is_in_module: &dyn Fn(&str) -> bool,
    ) -> Self {
        let parse_ruby = || ruby::parse(path, text, language, Origin::NONE);
        let mut survey = Self::default();
        match language {
            Language::Manifest | Language::Plan => survey.add_manifest(text, language),
            Language::Epp => survey.add_epp(text),
            Language::Erb => {
                let mentions = Mentions::of_erb(text, parse_ruby);
                survey.add_ruby(&mentions, tags(text), is_in_module);
                survey.reads_scope |= mentions.reads_everything;
            }
            Language::Ruby => {
                let mentions = Mentions::of_ruby(text, &parse_ruby(), Value::NULL);
                survey.add_ruby(&mentions, text.lines(), is_in_module);
                // For a function, a short name sets that flag too.
                survey.reads_scope |= mentions.reads_everything && !mentions.has_short_name();
            }
        }
        if matches!(language, Language::Epp | Language::Erb) {
            let marked = with_marks(text);
            survey.may_build_url |= may_have_credentials(&marked);
            if is_password(&marked) {
                survey.may_conceal(Share::Part);
            }
        }
        survey
    }

    /// Takes a template that is given as a string.
    pub(super) fn of_inline(text: &str, language: Language) -> Self {
        Self { sees_caller: true, ..Self::of("", text, language, &|_| false) }
    }

    /// Whether a script may do more with a value than to return it.
    pub fn is_active(&self) -> bool {
        self.conceals != Share::None
            || self.may_build_url
            || self.loses_values
            || self.has_open_comment
            || !self.functions.is_empty()
            || !self.templates.is_empty()
    }

    fn may_conceal(&mut self, share: Share) {
        self.conceals = self.conceals.max(share);
    }

    fn add_ruby<'t>(
        &mut self,
        mentions: &Mentions,
        pieces_of_code: impl Iterator<Item = &'t str>,
        is_in_module: &dyn Fn(&str) -> bool,
    ) {
        self.sees_caller = true;
        // The computed name of a template sets `reads_all_classes` too.
        self.computes_names =
            mentions.reads_catalog || mentions.reads_all_classes && !mentions.may_read_any_file;
        self.computes_templates = mentions.may_read_any_file;
        self.reads_scope = mentions.reads_all_classes || !mentions.inline_templates.is_empty();
        for variable in &mentions.variables {
            self.variables.push(match variable.place {
                Place::Nearest => variable.name,
                Place::Top => Key::new(&format!("::{}", variable.name)),
                Place::Class(class) => Key::new(&format!("{class}::{}", variable.name)),
            });
        }
        for (usage, name) in &mentions.files {
            if matches!(usage, FileUse::Rendered(_)) {
                self.templates.extend(name.as_str().map(Key::new));
            }
        }
        let functions = mentions.functions.iter().filter_map(|it| it.as_str());
        self.functions = functions.filter(|it| Effect::of(it).is_none()).map(Key::new).collect();

        let is_of_site = |helper: &Helper| match helper {
            Helper::Glob(_) => true,
            Helper::Plugin(path) => {
                path.as_str().is_some_and(|it| it.contains("puppet_x") || is_in_module(it))
            }
        };
        self.loses_values = mentions.may_declare_code
            || mentions.may_change_catalog
            || mentions.may_set
            || mentions.changes_arguments
            || !mentions.changed.is_empty()
            || !mentions.inline_templates.is_empty()
            || mentions.helpers.iter().any(is_of_site);

        let converts = |name: &Key| matches!(name.as_str(), Some("new" | "convert_to"));
        let code: String = pieces_of_code.filter(|it| !it.trim_start().starts_with('#')).collect();
        let wraps = code.contains("Sensitive") && code.contains(".new");
        if wraps || mentions.functions.iter().any(converts) {
            self.may_conceal(Share::Whole);
        }
        self.may_build_url = may_build_url(&code);
    }

    fn add_manifest(&mut self, text: &str, language: Language) {
        let parser::Recovered { root, errors, .. } = parser::parse_leniently(text, language);
        self.add(&root, true);
        // A statement that the parser has skipped may be an amendment.
        let is_setting = |it: &&Expr<'_>| {
            it.text == "show_diff"
                && matches!(it.kind, Kind::Attribute | Kind::Parameter | Kind::Variable)
        };
        let kept = || root.descendants().filter(is_setting).count();
        if !errors.is_empty() && text.matches("show_diff").count() > kept() {
            let ty = ANY.to_owned();
            self.amendments.push(Amendment {
                ty,
                is_override: false,
                show_diff: ShowDiff::Computed,
            });
        }
    }

    fn add_epp(&mut self, text: &str) {
        let parser::Recovered { root, errors, .. } = parser::parse_leniently(text, Language::Epp);
        self.add(&root, true);
        self.loses_values = !errors.is_empty();
        self.may_build_url = tags(text).any(|code| !code.starts_with('#') && may_build_url(code));
        for expr in root.descendants() {
            match expr.kind {
                Kind::Variable => self.variables.push(Key::new(&expr.text)),
                Kind::Call => self.add_call_of_epp(nodes::Call(expr)),
                Kind::Resource | Kind::Defaults | Kind::Override | Kind::Collector => {
                    self.loses_values = true;
                }
                _ => {}
            }
        }
    }

    fn add_call_of_epp(&mut self, call: nodes::Call<'_, '_>) {
        let (function, arguments) = call.resolved();
        if let ("new", [ty, ..]) | ("convert_to", [_, ty, ..]) = (function, arguments)
            && ty.type_name().is_none_or(may_be_sensitive)
        {
            self.may_conceal(Share::Whole);
        }
        match Effect::of(function) {
            Some(Effect::RendersText(_)) => self.loses_values = true,
            effect => self.loses_values |= effect.is_some_and(Effect::may_declare_class),
        }
    }

    /// Surveys Puppet code. `is_kept` is false where a value is used up, as a reference is after `require =>`.
    fn add(&mut self, expr: &Expr<'_>, is_kept: bool) {
        if let Some(owner) = resources::referenced(expr) {
            if is_kept && !self.references.contains(&owner) {
                self.references.push(owner);
            }
            return self.add_all(nodes::Access(expr).keys(), true);
        }
        match expr.kind {
            Kind::List | Kind::Parentheses => self.add_all(&expr.children, is_kept),
            Kind::Relationship | Kind::Alias => self.add_all(&expr.children, false),
            Kind::Attribute | Kind::Append => {
                self.add_all(&expr.children, !is_relationship(&expr.text));
            }
            Kind::Pair if nodes::Pair(expr).key().string().is_some_and(is_relationship) => {
                self.add_all(&expr.children, false);
            }
            Kind::Parameter | Kind::Rest => self.add(nodes::Parameter(expr).default(), true),
            Kind::Defaults | Kind::Override | Kind::Collector => {
                self.amendments.extend(resources::amendment(expr));
                self.add_all(&expr.children, false);
            }
            Kind::Call => self.add_call(nodes::Call(expr)),
            Kind::String | Kind::Interpolated => {
                let text = with_holes(expr);
                self.has_url_piece |= is_url_piece(&text);
                self.has_active_string |= is_kept && is_active_string(&text);
                if expr.kind == Kind::Interpolated {
                    expr.children.iter().skip(1).step_by(2).for_each(|it| self.add(it, true));
                }
            }
            _ => self.add_all(&expr.children, true),
        }
    }

    fn add_all(&mut self, exprs: &[Expr<'_>], is_kept: bool) {
        for expr in exprs {
            self.add(expr, is_kept);
        }
    }

    fn add_call(&mut self, call: nodes::Call<'_, '_>) {
        let (function, arguments) = called(call);
        let is_computed = |name: &Expr<'_>| name.string().is_none();
        let mut keeps_arguments = true;
        match Effect::of(function) {
            None if !self.functions.contains(&Key::new(function)) => {
                self.functions.push(Key::new(function));
            }
            Some(Effect::ReadsVariable | Effect::CallsByName) => {
                self.computes_names |= arguments.first().is_none_or(is_computed);
            }
            Some(Effect::LooksUp(_)) => {
                let key = arguments.first().filter(|it| is_computed(it));
                self.computed_lookups.extend(key.map(|it| (call.callee().range.start, pieces(it))));
            }
            Some(Effect::ReadsFile(FileUse::Rendered(language))) => {
                let names = template_arguments(language, arguments);
                self.templates.extend(names.iter().filter_map(Expr::string).map(Key::new));
                self.computes_templates |= names.iter().any(is_computed);
            }
            _ if function == "getparam" => self.references.push(ANY.to_owned()),
            Some(
                Effect::TestsDefinition
                | Effect::Includes
                | Effect::ChangesCatalog
                | Effect::RendersText(_),
            ) => {
                keeps_arguments = false;
            }
            _ => {}
        }
        self.add_all(call.arguments(), keeps_arguments);
        if let Some(lambda) = call.lambda() {
            self.add(lambda, true);
        }
    }
}

/// Whether a type is `Sensitive`, or may be an alias of it.
pub(super) fn may_be_sensitive(name: &str) -> bool {
    name == "Sensitive" || !is_data_type(name) && name != "Deferred"
}

/// Whether a string has tags, and [would be active](Survey::is_active) as an inline template.
pub fn is_active_string(text: &str) -> bool {
    if !text.contains("<%") {
        return false;
    }
    let language =
        if tags(text).any(|it| it.contains('$')) { Language::Epp } else { Language::Erb };
    Survey::of_inline(text, language).is_active()
}
