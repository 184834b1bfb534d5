//! The table of rules.

use strata_diagnostics::{Code, Diagnostic, Severity};

macro_rules! rules {
    ($($rule:ident, $code:literal, $severity:ident, $summary:literal;)*) => {
        /// A kind of finding. If two rules find the same thing, the earlier one reports it.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
        pub enum Rule {
            $(#[doc = $summary] $rule,)*
        }

        impl Rule {
            /// All rules, in order of precedence.
            pub const ALL: &[Self] = &[$(Self::$rule),*];
        }

        const TABLE: &[(Code, Severity, &str)] = &[$(($code, Severity::$severity, $summary)),*];
    };
}

rules! {
    Syntax, "lint-syntax", Error, "A file, token or option cannot be read";
    MissingReference, "lint-missing-reference", Error, "A token looks up a key that a host does not have";
    TypeMismatch, "lint-type-mismatch", Error, "A value does not fit the type of its class parameter";
    MissingValue, "lint-missing-value", Error, "A required class parameter gets no value";
    MergeConflict, "lint-merge-conflict", Warning, "A merge drops data, fails, or has options without effect";
    UnknownParameter, "lint-unknown-parameter", Warning, "A key looks like a class parameter but is not one";
    UnreachableFile, "lint-unreachable-file", Warning, "No host reads a data file";
    DuplicateKey, "lint-duplicate-key", Warning, "A key is written twice";
    IgnoredData, "lint-ignored-data", Warning, "Data is skipped, or is not decrypted";
    UndefinedFact, "lint-undefined-fact", Warning, "No host defines a variable";
    NeverWins, "lint-never-wins", Warning, "Every host replaces a value with another";
    UnusedOption, "lint-unused-option", Warning, "An entry of `lookup_options` matches no key";
    YamlSurprise, "lint-yaml-surprise", Warning, "YAML reads a value differently from how it looks";
    UnusedKey, "lint-unused-key", Note, "Nothing reads a key";
    Redundant, "lint-redundant", Note, "Every host would get the same value from a lower level";
    UnknownModule, "lint-unknown-module", Note, "Keys belong to a module that is not in the module path";
    UnusedAllow, "lint-unused-allow", Note, "An `allow` comment silences nothing";
    PlaintextSecret, "lint-plaintext-secret", Error, "A secret for hiera-eyaml is not encrypted";
    DamagedSecret, "lint-damaged-secret", Error, "An encrypted value is cut short, or is not Base64";
    UnknownClass, "lint-unknown-class", Error, "Data or code names a class that does not exist";
    FailingHost, "lint-failing-host", Error, "With `--catalogs`: a host does not compile, or a run would refuse it";
    WrongToken, "lint-wrong-token", Warning, "A value or a path has `${…}` instead of `%{…}`";
    MissingKey, "lint-missing-key", Warning, "A call without a default looks up a key that no file has";
    UnknownName, "lint-unknown-name", Error, "Code names a type, attribute, function or template that does not exist";
    UnknownVariable, "lint-unknown-variable", Warning, "Code reads a variable that nothing sets";
    LegacyFact, "lint-legacy-fact", Warning, "A host reads a fact that agents of Puppet 8 do not send";
    Upgrade, "lint-upgrade", Error, "With `--upgrade`: Puppet 8 or its stdlib refuses some code";
    MisspelledKey, "lint-misspelled-key", Warning, "A key of an environment is nearly one of the base's";
    SensitiveInString, "lint-sensitive-in-string", Warning, "With `--catalogs`: a resource gets a placeholder instead of a secret";
    StrayFragment, "lint-stray-fragment", Warning, "With `--catalogs`: a host has a fragment without its `concat`";
    UrlAsContent, "lint-url-as-content", Warning, "A `puppet://` URL is the `content` instead of the `source`";
    SilentTag, "lint-silent-tag", Warning, "A template has a value in `<% %>` instead of `<%= %>`";
    TextAfterSecret, "lint-text-after-secret", Warning, "An encrypted value is followed by stray text";
    IdlePlay, "lint-idle-play", Warning, "A play of Ansible matches no host";
    LooseCondition, "lint-loose-condition", Warning, "A `when` of Ansible is not a boolean";
}

impl Rule {
    /// Finds a rule by its name or its code.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|rule| rule.name() == name || rule.code() == name)
    }

    /// Returns the rule for a message of the YAML, JSON or HOCON reader, if one is more specific than `syntax`.
    pub fn for_reader_message(message: &Diagnostic) -> Option<Self> {
        match message.code {
            "yaml-duplicate-key" | "json-duplicate-key" => Some(Self::DuplicateKey),
            "yaml-documents" | "hocon-include" => Some(Self::IgnoredData),
            "yaml-date" | "yaml-number" | "yaml-unintended" => Some(Self::YamlSurprise),
            "yaml-character" if message.severity != Severity::Error => Some(Self::YamlSurprise),
            _ => None,
        }
    }

    /// The name in options and comments, such as `unused-key`.
    pub fn name(self) -> &'static str {
        self.code().split_once('-').map_or("", |(_, name)| name)
    }

    /// The code of its findings, such as `lint-unused-key`.
    pub fn code(self) -> Code {
        TABLE[self as usize].0
    }

    /// The usual severity. Some findings are errors instead, because they make Puppet fail.
    pub fn severity(self) -> Severity {
        TABLE[self as usize].1
    }

    /// One line that describes the rule's findings.
    pub fn summary(self) -> &'static str {
        TABLE[self as usize].2
    }

    pub fn finding(self, message: impl Into<String>) -> Diagnostic {
        self.adopt(Diagnostic::info(self.code(), message))
    }

    /// Turns a message of a reader or an evaluator into a finding of this rule. An error stays an error.
    pub fn adopt(self, diagnostic: Diagnostic) -> Diagnostic {
        Diagnostic {
            code: self.code(),
            severity: diagnostic.severity.min(self.severity()),
            ..diagnostic
        }
    }
}
