//! Evaluates one expression.

use std::borrow::Cow;
use std::sync::Arc;

use smallvec::SmallVec;
use strata_diagnostics::Span;
use strata_value::{Origin, Value};

use super::Evaluator;
use super::budget::{BYTES_OF_A_STEP, bounded, check_length};
use super::resource_types::TypeKind;
use super::stop::{Outcome, Stop};
use crate::ast::{Expr, Form, Operator, WrittenType};
use crate::environment::types::TypeInfo;
use crate::opaque;
use crate::value::text::Text;
use crate::value::{self, View, key_value, secrecy, truth, view};

impl Evaluator<'_> {
    #[inline(never)]
    pub(crate) fn eval(&mut self, expr: &Expr) -> Outcome<Value> {
        self.spend(1, expr.span)?;
        if let Some(value) = self.at_hand(expr) {
            let mut value = value.clone();
            if let Form::Literal(_) = expr.kind {
                self.bridge.changes.separate(&mut value);
            }
            return Ok(value);
        }
        let result = self.nested(expr.span, |this| this.compound(expr));
        if self.is_sample
            && let Ok(value) = &result
        {
            self.note_check(expr, value)?;
        }
        result
    }

    /// Like [`Self::eval`], where a type only tests or creates values, so that its text does not matter.
    pub(super) fn eval_as_matcher(&mut self, expr: &Expr) -> Outcome<Value> {
        let Form::Type(written) = &expr.kind else { return self.eval(expr) };
        self.spend(1, expr.span)?;
        Ok(self.written_type(written, expr.span)?.value.clone())
    }

    /// A sample's unknown facts can be anything, so any operation on one may fail for some host.
    #[cold]
    fn note_check(&mut self, expr: &Expr, result: &Value) -> Outcome<()> {
        const STEPS_OF_A_CHECK: usize = 20;
        let may_fail = match expr.kind {
            Form::Binary(operator, _) => {
                !matches!(operator, Operator::Equal | Operator::NotEqual | Operator::In)
            }
            Form::Access(..) | Form::Call(_) | Form::Negate(_) => true,
            _ => false,
        };
        if may_fail && opaque::is(result) {
            self.log.checks.push(result.clone());
            self.spend(STEPS_OF_A_CHECK, expr.span)?;
        }
        Ok(())
    }

    /// The larger rules are never inlined here, so that the smaller ones need no large stack frame.
    #[inline]
    fn compound(&mut self, expr: &Expr) -> Outcome<Value> {
        let span = expr.span;
        match &expr.kind {
            Form::Literal(value) => Ok(value.clone()),
            Form::Variable(variable) => self.variable(variable, span),
            Form::MatchGroup(number) => Ok(self.match_group(*number)),
            Form::Interpolated(parts) => self.interpolate(parts, span),
            Form::Array(elements) => self.array(elements, span),
            Form::Hash(pairs) => self.hash(pairs, span),
            Form::Type(written) => {
                let ty = self.written_type(written, span)?;
                Ok(self.type_as_value(&ty, &written.text))
            }
            Form::Access(target, keys) => self.access(target, keys, span),
            Form::Not(operand) => self.not(operand, span),
            Form::Negate(operand) => self.negate(operand, span),
            Form::Splat(_) => self.array(std::slice::from_ref(expr), span),
            Form::And(operands) => self.logical(operands, false, span),
            Form::Or(operands) => self.logical(operands, true, span),
            Form::Binary(operator, operands) => self.binary(*operator, operands, span),
            Form::Assign(sides) => self.assignment(sides, span),
            Form::Call(call) => self.call(call, span),
            Form::Block(statements) => self.block(statements),
            Form::If(parts) => self.with_tests(|this| this.conditional(parts)),
            Form::Case(choice) => self.with_tests(|this| this.choose(choice, false, span)),
            Form::Selector(choice) => self.with_tests(|this| this.choose(choice, true, span)),
            Form::Render(part) => self.render(part),
            Form::Resource(_)
            | Form::Defaults(..)
            | Form::Override(..)
            | Form::Collector(_)
            | Form::Arrows(..)
                if self.outline.is_some() =>
            {
                self.outlined(expr)
            }
            Form::Resource(declaration) => self.declaration(declaration, span),
            Form::Defaults(ty, settings) => self.set_defaults(ty, settings, span),
            Form::Override(target, settings) => self.override_statement(target, settings, span),
            Form::Collector(collector) => self.collector(collector, span),
            Form::Arrows(arrows, operands) => self.arrows(arrows, operands, span),
        }
    }

    #[inline(never)]
    fn block(&mut self, statements: &[Expr]) -> Outcome<Value> {
        let Some((last, others)) = statements.split_last() else { return Ok(Value::NULL) };
        for statement in others {
            if let Form::Assign(sides) = &statement.kind
                && let [Expr { kind: Form::Variable(variable), .. }, source] = &**sides
            {
                // No code reads the result, so the variable can take the value itself.
                let value = self.assigned_value(source)?;
                self.set_variable(variable.name, value, statement.span)?;
            } else {
                self.eval(statement)?;
            }
        }
        self.eval(last)
    }

    #[inline(never)]
    fn assignment(&mut self, [target, source]: &[Expr; 2], span: Span) -> Outcome<Value> {
        let value = self.assigned_value(source)?;
        self.assign(target, &value, span)?;
        Ok(value)
    }

    /// Ruby in a later part of the expression may change an earlier one in place.
    #[inline]
    fn assigned_value(&mut self, source: &Expr) -> Outcome<Value> {
        let changes = self.bridge.changes.count();
        let mut value = self.eval(source)?;
        self.refresh(&mut value, changes);
        Ok(value)
    }

    /// Evaluates arguments or elements, and unfolds each `*$list` among them.
    pub(super) fn unfolded(&mut self, exprs: &[Expr]) -> Outcome<Result<Vec<Value>, Value>> {
        let mut values = Vec::with_capacity(exprs.len());
        let mut has_opaque_length = false;
        for expr in exprs {
            let Form::Splat(operand) = &expr.kind else {
                values.push(self.eval(expr)?);
                continue;
            };
            let value = self.eval_as_iterable(operand)?;
            self.spend_on(&value, expr.span)?;
            let marks = secrecy(value.marks());
            match view(&value) {
                View::Undef => {}
                View::Array(list) => values.extend(list.iter().map(|it| it.clone().marked(marks))),
                View::Hash(map) => values.extend(
                    map.iter()
                        .map(|it| value::array([key_value(it), it.value.clone()]).marked(marks)),
                ),
                _ => {
                    has_opaque_length |= opaque::is_any(&value);
                    values.push(value);
                }
            }
        }
        if has_opaque_length {
            return Ok(Err(opaque::derived("splat", &[&Value::list(values)])));
        }
        Ok(Ok(values))
    }

    #[inline(never)]
    fn array(&mut self, elements: &[Expr], span: Span) -> Outcome<Value> {
        match self.unfolded(elements)? {
            Ok(elements) => bounded(Value::list(elements).at(Origin::at(span.start)), span),
            Err(opaque) => Ok(opaque),
        }
    }

    #[inline(never)]
    fn hash(&mut self, pairs: &[(Expr, Expr)], span: Span) -> Outcome<Value> {
        let mut entries = SmallVec::<_, 4>::with_capacity(pairs.len());
        for (key, value) in pairs {
            entries.push((self.eval(key)?, self.eval(value)?));
        }
        let hash = value::hash(entries);
        let is_short = matches!(view(&hash), View::Hash(map) if map.len() < pairs.len());
        if is_short && crate::lower::constants::repeats_key(pairs) {
            self.refuse_if_strict(|| Stop::Error(crate::lower::repeated_key(span).into()))?;
        }
        bounded(hash.at(Origin::at(span.start)), span)
    }

    #[inline(never)]
    fn interpolate(&mut self, parts: &[Expr], span: Span) -> Outcome<Value> {
        let mut text = std::mem::take(&mut self.spare_text);
        let mut origins = SmallVec::<_, 4>::new();
        let explains = self.provenance.is_kept();
        let ends_line = |part: &Expr| matches!(&part.kind, Form::Literal(it) if it.as_str().is_some_and(|it| it.contains('\n')));
        let has_lines = explains && parts.iter().any(ends_line);
        for part in parts {
            let start = text.text.len();
            let around: &[_] = if has_lines { &[Origin::at(part.span.start)] } else { &[] };
            if let Form::Literal(literal) = &part.kind {
                text.push(literal);
                self.texts.note(&mut text, start, literal, around);
                continue;
            }
            if let Some(value) = self.at_hand(part)
                && let Some(plain) = value.as_str().filter(|it| it.len() < BYTES_OF_A_STEP)
                && !(has_lines || explains && plain.contains('\n'))
            {
                text.text.push_str(plain);
                origins.push(value.origin());
                self.spend(1, span)?;
                continue;
            }
            let value = self.eval(part)?;
            self.append(&mut text, &value, span)?;
            self.texts.note(&mut text, start, &value, around);
            origins.push(value.origin());
        }
        check_length(text.text.len(), span)?;
        let value = self.texts.finish(&mut text);
        self.spare_text = text;
        Ok(self.provenance.computed(value, span, origins))
    }

    pub(crate) fn append(&mut self, text: &mut Text, value: &Value, span: Span) -> Outcome<()> {
        let before = text.text.len();
        text.push(value);
        // An alias is shown with its definition.
        if let View::Type(name) = view(value) {
            let ty = self.type_named(name, span)?;
            if ty.alias.is_some() {
                text.text.push_str(" = ");
                text.text.push_str(&ty.ty.to_string());
            }
        }
        check_length(text.text.len(), span)?;
        self.spend((text.text.len() - before) / BYTES_OF_A_STEP, span)
    }

    #[inline(never)]
    fn render(&mut self, part: &Expr) -> Outcome<Value> {
        let around = [Origin::at(part.span.start), self.provenance.guard];
        if let Form::Literal(literal) = &part.kind {
            let start = self.rendered.0.text.len();
            self.rendered.0.push(literal);
            self.texts.note(&mut self.rendered.0, start, literal, &around);
            check_length(self.rendered.0.text.len(), part.span)?;
            return self.spend_on(literal, part.span).map(|()| Value::NULL);
        }
        let mut value = self.eval(part)?;
        if matches!(view(&value), View::Sensitive) {
            // The whole result of the template becomes Sensitive instead.
            self.rendered.0.marks |= strata_value::Marks::SENSITIVE;
            value = value.reveal(strata_value::Marks::SENSITIVE);
        }
        let mut text = std::mem::take(&mut self.rendered.0);
        let start = text.text.len();
        let result = self.append(&mut text, &value, part.span);
        self.texts.note(&mut text, start, &value, &around);
        self.rendered.0 = text;
        if self.provenance.is_kept() {
            self.rendered.1.push(value.origin());
        }
        result.map(|()| Value::NULL)
    }

    /// Like [`Self::eval`], for a caller that needs only the truth and the origin of a known value.
    #[inline]
    fn test(&mut self, expr: &Expr) -> Outcome<Value> {
        if let Some(value) = self.at_hand(expr)
            && let Some(truth) = truth(value)
        {
            let answer = Value::bool(truth).at(value.origin());
            return self.spend(1, expr.span).map(|()| answer);
        }
        self.eval(expr)
    }

    #[inline(never)]
    fn not(&mut self, operand: &Expr, span: Span) -> Outcome<Value> {
        let value = self.test(operand)?;
        Ok(self.answer(truth(&value).map(|it| !it), "!", &[&value], span))
    }

    /// Turns the result of a test into a value.
    #[inline]
    pub(crate) fn answer(
        &mut self,
        answer: Option<bool>,
        operation: &str,
        inputs: &[&Value],
        span: Span,
    ) -> Value {
        let value = answer.map_or_else(|| opaque::derived(operation, inputs), Value::bool);
        self.provenance.computed(value, span, inputs.iter().map(|it| it.origin()))
    }

    /// `decisive` is the truth at which the evaluation stops: true for `or`.
    #[inline(never)]
    fn logical(&mut self, operands: &[Expr], decisive: bool, span: Span) -> Outcome<Value> {
        for (at, operand) in operands.iter().enumerate() {
            let value = self.test(operand)?;
            match truth(&value) {
                Some(truth) if truth == decisive => {
                    return Ok(self.answer(Some(truth), "", &[&value], span));
                }
                Some(_) => {}
                None => {
                    let rest = &operands[at + 1..];
                    return self.either(
                        &value,
                        span,
                        &mut |_| Ok(Value::bool(decisive)),
                        &mut |this| this.nested(span, |this| this.logical(rest, decisive, span)),
                    );
                }
            }
        }
        Ok(self.answer(Some(!decisive), "", &[], span))
    }

    /// Takes conditions and blocks in turn, and then any `else` block.
    fn conditional(&mut self, mut parts: &[Expr]) -> Outcome<Value> {
        while let [test, block, rest @ ..] = parts {
            let value = self.test(test)?;
            self.provenance.tested(&value, test.span);
            match truth(&value) {
                Some(true) => return self.enter(block),
                Some(false) => parts = rest,
                None => {
                    return self.either(
                        &value,
                        test.span,
                        &mut |this| this.enter(block),
                        &mut |this| this.nested(test.span, |this| this.conditional(rest)),
                    );
                }
            }
        }
        parts.first().map_or(Ok(Value::NULL), |block| self.enter(block))
    }

    /// A test and the groups of its match hold until the end of its statement.
    #[inline(never)]
    fn with_tests(&mut self, run: impl FnOnce(&mut Self) -> Outcome<Value>) -> Outcome<Value> {
        let groups = self.scopes.current().local.groups.clone();
        let guard = self.provenance.guard;
        let result = run(self);
        self.scopes.current_mut().local.groups = groups;
        self.provenance.guard = guard;
        result
    }

    /// Evaluates the type of a parameter or of a result. It is `None` if that is opaque.
    pub(super) fn type_of<'t>(
        &mut self,
        expr: &'t Expr,
    ) -> Outcome<Option<Cow<'t, Arc<TypeInfo>>>> {
        if let Form::Type(written) = &expr.kind {
            return Ok(Some(self.written_type(written, expr.span)?));
        }
        match view(&self.eval(expr)?) {
            View::Type(text) => Ok(Some(Cow::Owned(self.type_named(text, expr.span)?))),
            _ => Ok(None),
        }
    }

    /// The result is borrowed if what the file has cached holds in this environment.
    #[inline]
    pub(super) fn written_type<'t>(
        &mut self,
        written: &'t WrittenType,
        span: Span,
    ) -> Outcome<Cow<'t, Arc<TypeInfo>>> {
        let ty = written.resolved.get_or_init(|| self.environment.type_info(&written.text));
        if !ty.holds_in(self.environment) {
            return self.type_named(&written.text, span).map(Cow::Owned);
        }
        self.check_type(ty, span)?;
        Ok(Cow::Borrowed(ty))
    }

    /// Resolves the text of a type that is a value.
    pub(crate) fn type_named(&mut self, text: &str, span: Span) -> Outcome<Arc<TypeInfo>> {
        if let Some(known) = self.known.types.get(text) {
            return Ok(Arc::clone(known));
        }
        let ty = self.environment.type_info(text);
        self.check_type(&ty, span)?;
        self.known.types.insert(text.into(), Arc::clone(&ty));
        Ok(ty)
    }

    /// On the first use of a type, notes its files, and makes sure that each name in it exists.
    #[inline]
    fn check_type(&mut self, ty: &Arc<TypeInfo>, span: Span) -> Outcome<()> {
        if !ty.has_names || self.known.checked_types.contains(&Arc::as_ptr(ty).addr()) {
            return Ok(());
        }
        self.check_new_type(ty, span)
    }

    #[inline(never)]
    fn check_new_type(&mut self, ty: &Arc<TypeInfo>, span: Span) -> Outcome<()> {
        self.log.reads.extend(&ty.reads);
        if let Some(error) = &ty.error {
            return Err(error.clone().into());
        }
        if let Some(refusal) = &ty.refusal {
            return Err(Stop::error(span, refusal.clone()));
        }
        if let View::Type(text) = view(&ty.value)
            && text.contains('[')
            && !ty.ty.prints_exactly()
            && let Some(message) = crate::validate::wrong_type_argument(text)
        {
            return Err(Stop::error(span, message));
        }
        for name in &ty.other_names {
            match self.resource_type(name)?.map(|it| it.kind) {
                _ if name == "Node" => {}
                None if self.is_of_pcore(name) => {}
                None => return Err(Stop::error(span, format!("unknown type `{name}`"))),
                Some(TypeKind::Missing(_)) => self.note_unlisted("type", name, span),
                Some(_) => {}
            }
        }
        self.known.checked_types.insert(Arc::as_ptr(ty).addr());
        Ok(())
    }
}
