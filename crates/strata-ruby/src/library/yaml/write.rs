//! `YAML.dump`
//!
//! A first walk numbers the collections that occur twice, because they need an anchor. The second writes the
//! document and notes where each scalar ends, so that each becomes a piece with its own marks. An opaque value is
//! written as a placeholder, and replaced at the end.

use hashbrown::HashMap;
use strata_codec::yaml::Emitter;

use super::scalar::Scalar;
use crate::errors::ARGUMENT_ERROR;
use crate::library::data::opaque_piece;
use crate::library::options::{options, unknown_option};
use crate::runtime::Trace;
use crate::{Result, Type, Value, View, Vm};

pub(in crate::library) fn dump(vm: &Vm<'_>, value: Value, given: Value) -> Result {
    let mut indentation = 2;
    let mut width = None;
    for (name, value) in options(vm, given)? {
        match name {
            "indentation" => indentation = usize::try_from(vm.integer(value)?).unwrap_or(0),
            "line_width" => width = Some(line_width(vm, value)?),
            "canonical" | "header" if vm.is_true(value)? => return Err(unknown_option(vm)),
            "version" => return Err(unknown_option(vm)),
            // Ruby ignores all others.
            _ => {}
        }
    }
    let mut writer = Writer {
        vm,
        emitter: Emitter::psych(indentation, width.unwrap_or(0)),
        indentation,
        width,
        anchors: HashMap::new(),
        count: 0,
        depth: 0,
        pieces: Vec::new(),
    };
    vm.reading(|| writer.number(value)).0?;
    if writer.count > 0 && vm.host().shares_copies() {
        return Err(vm.unsupported("an anchor in YAML after so much data"));
    }
    writer.value(value, Trace::NONE)?;
    writer.finish()
}

fn line_width(vm: &Vm<'_>, value: Value) -> Result<usize> {
    match vm.view(value)? {
        View::Integer(-1) => Ok(usize::MAX),
        View::Integer(width) if i32::try_from(width).is_ok() => {
            usize::try_from(width).map_err(|_| {
                vm.error_in_own_words(&ARGUMENT_ERROR, "`line_width` must be at least -1")
            })
        }
        _ => Err(unknown_option(vm)),
    }
}

#[derive(Clone, Copy)]
enum Anchor {
    Unneeded,
    Due(usize),
    Written(usize),
}

/// It starts where the one before it ends.
struct Piece {
    end: usize,
    trace: Trace,
    opaque: Option<Value>,
}

struct Writer<'a, 'h> {
    vm: &'a Vm<'h>,
    emitter: Emitter,
    indentation: usize,
    width: Option<usize>,
    /// By the address of each collection.
    anchors: HashMap<Option<u32>, Anchor>,
    count: usize,
    depth: usize,
    pieces: Vec<Piece>,
}

impl Writer<'_, '_> {
    fn number(&mut self, value: Value) -> Result<()> {
        let vm = self.vm;
        if value.is_opaque() || !matches!(vm.type_of(value)?, Type::Array | Type::Hash) {
            return Ok(());
        }
        if let Some(anchor) = self.anchors.get_mut(&value.address()) {
            if let Anchor::Unneeded = anchor {
                self.count += 1;
                *anchor = Anchor::Due(self.count);
            }
            return Ok(());
        }
        self.anchors.insert(value.address(), Anchor::Unneeded);
        let mut visit = |element| vm.nested(|| self.number(element));
        match vm.view(value)? {
            View::Hash(table) => table.pairs().try_for_each(|it| visit(it.1)),
            _ => vm.items(value)?.iter().try_for_each(|it| visit(*it)),
        }
    }

    /// `outer` is the trace of the collections around the value.
    fn value(&mut self, value: Value, outer: Trace) -> Result<()> {
        let vm = self.vm;
        let (view, own) = vm.reading(|| vm.view(value));
        let trace = vm.join(outer, own);
        match self.anchors.get(&value.address()).copied() {
            Some(Anchor::Written(number)) => {
                return self.write(&Scalar::plain(format!("*{number}")), false, outer, trace);
            }
            Some(Anchor::Due(number)) => {
                self.emitter.property(format!("&{number}"));
                self.anchors.insert(value.address(), Anchor::Written(number));
            }
            _ => {}
        }
        match view {
            Ok(View::Array(items)) => {
                self.emitter.begin_list();
                self.cut(outer)?;
                for element in items.iter() {
                    self.element(*element, trace)?;
                }
            }
            Ok(View::Hash(table)) => {
                self.emitter.begin_map();
                self.cut(outer)?;
                for (key, element) in table.pairs() {
                    self.scalar(key, true, trace)?;
                    self.element(element, trace)?;
                }
            }
            Ok(_) => return self.scalar(value, false, outer),
            // It may have anchors too, which would renumber the others.
            Err(stop) if value.is_opaque() && self.count > 0 => return Err(stop),
            Err(stop) => {
                let format = format!("YAML {} {:?}", self.indentation, self.width);
                let piece = opaque_piece(vm, stop, vm.tainted(value, outer), format)?;
                self.write(&Scalar::plain("x"), false, outer, trace)?;
                if let [.., before, placeholder] = &mut self.pieces[..] {
                    placeholder.opaque = Some(piece);
                    // Only a string is certain to come after a space.
                    before.end -= usize::from(value.is_opaque());
                }
                return Ok(());
            }
        }
        self.emitter.end();
        self.cut(trace)
    }

    fn element(&mut self, value: Value, outer: Trace) -> Result<()> {
        self.depth += 1;
        // Pay for the indentation.
        self.vm.spend(self.depth / 4)?;
        self.vm.nested(|| self.value(value, outer))?;
        self.depth -= 1;
        Ok(())
    }

    fn scalar(&mut self, value: Value, is_key: bool, outer: Trace) -> Result<()> {
        let vm = self.vm;
        let (scalar, own) =
            vm.reading(|| Scalar::of(vm, value, is_key, self.width.unwrap_or(usize::MAX)));
        self.write(&scalar?, is_key, outer, vm.join(outer, own))
    }

    fn write(&mut self, scalar: &Scalar, is_key: bool, outer: Trace, trace: Trace) -> Result<()> {
        let Scalar { text, style, tag } = scalar;
        self.vm.spend(4 + text.len() / 4)?;
        // Each of these may start a line, with the indentation of all collections around it.
        let lines = text.bytes().filter(|it| matches!(it, b' ' | b'\n' | 0xe2)).count();
        self.vm.spend(lines.saturating_mul(self.depth) / 2)?;
        if let Some(tag) = *tag {
            self.emitter.property(tag);
        }
        if is_key {
            self.emitter.key(text, *style);
        } else {
            self.emitter.scalar(text, *style);
        }
        let range = self.emitter.last_scalar();
        let has_space = !is_key && !range.is_empty();
        self.cut_at(range.start + usize::from(has_space), outer)?;
        self.cut_at(range.end, trace)
    }

    fn cut(&mut self, trace: Trace) -> Result<()> {
        self.cut_at(self.emitter.written_bytes(), trace)
    }

    fn cut_at(&mut self, end: usize, trace: Trace) -> Result<()> {
        self.pieces.push(Piece { end, trace, opaque: None });
        self.vm.check_bytes(end)
    }

    fn finish(self) -> Result {
        let Self { vm, emitter, pieces, .. } = self;
        let text = emitter.finish();
        let out = vm.string("");
        let mut start = 0;
        for Piece { end, trace, opaque } in pieces {
            let part = &text[start..end];
            let line = part.trim_suffix('\n');
            match opaque {
                Some(piece) => vm.append(out, piece)?,
                None if line.is_empty() => {}
                None => vm.append_text(out, line, trace)?,
            }
            // A secret block must not hide that the next entry starts a line.
            if line.len() < part.len() {
                vm.append_text(out, "\n", Trace::NONE)?;
            }
            start = end;
        }
        vm.append_text(out, &text[start..], Trace::NONE)?;
        Ok(out)
    }
}
