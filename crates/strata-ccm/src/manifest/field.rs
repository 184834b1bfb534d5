//! Describes each resource field's type, rendering phase and presence in the output.

/// A field of a resource or nested record.
#[derive(Debug)]
pub(super) struct Field {
    pub(super) name: &'static str,
    pub(super) shape: Shape,
    pub(super) phase: Phase,
    pub(super) presence: Presence,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Shape {
    /// A string. Other scalars are converted.
    Text,
    Flag,
    Integer,
    Texts,
    Integers,
    TextMap,
    TextMaps,
    /// A free-form map, whose templates may render to any type.
    Free {
        renders_keys: bool,
    },
    /// Any value, unchanged.
    Verbatim,
    /// An integer, or a template that renders to one.
    Port,
    /// A duration or `never`.
    Lifetime,
    Record(&'static [Field]),
    Records(&'static [Field]),
}

/// When a field's templates are rendered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    /// When the manifest is rendered.
    Early,
    /// When the resource is applied, if its `control` conditions pass.
    Deferred,
    Never,
}

/// When a field appears in the output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Presence {
    /// Unless it is `""`, `0`, `false`, or an empty list or map.
    Filled,
    /// Whenever it is set.
    Given,
    Always,
}

impl Field {
    pub(super) const fn new(name: &'static str, shape: Shape) -> Self {
        Self { name, shape, phase: Phase::Early, presence: Presence::Filled }
    }

    pub(super) const fn text(name: &'static str) -> Self {
        Self::new(name, Shape::Text)
    }

    pub(super) const fn flag(name: &'static str) -> Self {
        Self::new(name, Shape::Flag)
    }

    pub(super) const fn deferred(self) -> Self {
        Self { phase: Phase::Deferred, ..self }
    }

    pub(super) const fn verbatim(self) -> Self {
        Self { phase: Phase::Never, ..self }
    }

    pub(super) const fn when_given(self) -> Self {
        Self { presence: Presence::Given, ..self }
    }

    pub(super) const fn always(self) -> Self {
        Self { presence: Presence::Always, ..self }
    }
}
