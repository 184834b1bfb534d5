//! What a function does besides computing a result from its arguments.
//!
//! Every pass that reads a call without running it asks [`Effect::of`], and matches on the answer.

use crate::Language;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Effect {
    /// Its result depends only on its arguments.
    Pure,
    /// Pure, and its result has the elements of all its arguments.
    JoinsLists,
    /// Pure, and it returns the part of its first argument that the others name.
    Digs,
    /// Like `Digs`, with one path such as `os.family`.
    DigsDotted,
    /// Pure, and it parses data, which may be the text of a file of Hiera.
    ParsesData,
    /// The code after the call does not run.
    Leaves,
    /// Its first argument names the function that it calls.
    CallsByName,

    LooksUp(LookupForm),
    /// Its first argument names a variable, with an optional dotted path.
    ReadsVariable,
    /// Its first argument names a fact, with an optional dotted path.
    ReadsNamedFact,
    /// It reads these facts, each given by its dotted path.
    ReadsFacts(&'static [&'static str]),
    /// It reads the resources so far, or their tags.
    ReadsCatalog,
    /// It tests whether a variable, a definition or a resource exists.
    TestsDefinition,
    /// Its first argument names a function, which it does not call.
    TestsFunction,
    /// Its arguments name files of modules.
    ReadsFile(FileUse),
    /// Its first argument is the path of a data file.
    LoadsData,
    /// Its arguments name a program on the server.
    RunsProgram,
    /// It renders a template that is given as a string.
    RendersText(Language),

    /// Its arguments name classes.
    Includes,
    /// It takes a type, titles and attributes.
    DeclaresTitles,
    /// It takes a type, a hash from titles to attributes, and defaults.
    DeclaresHash,
    /// It adds or changes resources, but names no code.
    ChangesCatalog,
}

/// How the arguments of a function describe a lookup.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LookupForm {
    /// Keys, a type, a merge and a default, or a hash of those options.
    Full,
    /// A key and a default, as in Hiera 3. The function decides the merge.
    Fixed(Option<&'static str>),
    /// Like `Fixed` with `unique`, and it includes the classes that it finds.
    Classes,
    /// Keys, and a hash of options.
    WithOptions,
    /// A defined type, its parameter, an optional title, and a hash of options.
    OfDefinedType,
}

/// What a function does with a file of a module.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FileUse {
    /// It finds or reads a file below this directory of the module.
    Plain(&'static str),
    Rendered(Language),
    /// It reads the `metadata.json` of the module that it names.
    Metadata,
}

impl Effect {
    /// Returns `None` for a function that has no entry. Only its code says what it does.
    pub(crate) fn of(function: &str) -> Option<Self> {
        super::entry(function).map(|builtin| builtin.effect)
    }

    pub(crate) const fn may_declare_class(self) -> bool {
        matches!(
            self,
            Self::Includes
                | Self::DeclaresTitles
                | Self::DeclaresHash
                | Self::LooksUp(LookupForm::Classes)
                | Self::CallsByName
        )
    }

    /// Whether it reads variables that are not its arguments. Lookups do so through the paths of levels.
    pub(crate) const fn reads_scope(self) -> bool {
        matches!(
            self,
            Self::LooksUp(_)
                | Self::ReadsVariable
                | Self::TestsDefinition
                | Self::ReadsFile(FileUse::Rendered(_))
                | Self::RendersText(_)
                | Self::CallsByName
        )
    }

    /// Whether its result depends on which classes are declared.
    pub(crate) const fn reads_classes(self) -> bool {
        matches!(
            self,
            Self::ReadsVariable | Self::TestsDefinition | Self::ReadsCatalog | Self::CallsByName
        )
    }
}

/// Picks the arguments that are templates. The second argument of an EPP function is a hash.
pub(crate) fn template_arguments<T>(language: Language, arguments: &[T]) -> &[T] {
    if language == Language::Epp { &arguments[..arguments.len().min(1)] } else { arguments }
}
