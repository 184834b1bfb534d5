//! The YAML implementations that the reader can match.

/// The rules to use for scalars, tags and merge keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flavor {
    /// The YAML 1.2 core schema, plus merge keys. Dates are strings. Numbers that do not fit in 64
    /// bits are exact integers or 512-bit floats. A hash such as `12e34567`, whose exponent would
    /// exceed the limit, is a string.
    Core,
    /// Like [`Flavor::Core`], but `<<` is an ordinary key and keys must be strings. Duplicate keys,
    /// further documents, non-core or mismatched tags, infinity and NaN are errors.
    Strict,
    /// Ruby's Psych 4.0 as used by Puppet: YAML 1.1 with libyaml's syntax. Symbols are allowed,
    /// symbol keys become strings, and dates are rejected.
    Psych,
    /// Like [`Flavor::Psych`], for serialized Ruby objects. A `!ruby/object:…` becomes a map of its
    /// fields, and dates and times become strings.
    PsychObjects,
    /// goccy/go-yaml 1.19 as used by Choria CCM. Numbers have 64 bits and allow underscores and
    /// octal `0644`. Keys and `1e3` are strings. In a list of merged maps, the last one wins.
    Goccy,
    /// zclconf/go-cty-yaml 1.2 as used by Terraform's `yamldecode`. Numbers follow
    /// [`Flavor::Core`], booleans follow YAML 1.1, and timestamps become RFC 3339 strings. The last
    /// duplicate key wins, merged or not.
    Cty,
    /// `PyYAML` as used by Ansible: YAML 1.1 with libyaml's syntax. Further documents are an error.
    /// Dates, `!vault` and the strings at or below `!unsafe` are capsules with their text, of the
    /// types `timestamp`, `vault` and `unsafe`.
    PyYaml,
    /// go-yaml 2 as used by Helm: libyaml's syntax, the booleans of YAML 1.1 and the integers of Go.
    /// Keys are strings, and `<<` overwrites the keys above it. Infinity and NaN are errors.
    Helm,
}

impl Flavor {
    /// Whether the implementation scans with libyaml, or a port of it.
    pub(super) const fn is_libyaml(self) -> bool {
        self.has_libyaml_errors() || matches!(self, Self::Cty)
    }

    /// Whether the reader rejects what only libyaml rejects.
    pub(super) const fn has_libyaml_errors(self) -> bool {
        self.is_psych() || matches!(self, Self::PyYaml | Self::Helm)
    }

    pub(super) const fn allows_one_document(self) -> bool {
        matches!(self, Self::Strict | Self::PyYaml)
    }

    pub(super) const fn is_psych(self) -> bool {
        matches!(self, Self::Psych | Self::PsychObjects)
    }
}

/// The flavors of data files. Unlike [`Flavor`] this list is closed, so programs can match on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Profile {
    /// See [`Flavor::Core`].
    Core,
    /// See [`Flavor::Strict`].
    Strict,
    /// See [`Flavor::Psych`].
    Psych,
    /// See [`Flavor::Goccy`].
    Goccy,
}

impl From<Profile> for Flavor {
    fn from(profile: Profile) -> Self {
        match profile {
            Profile::Core => Self::Core,
            Profile::Strict => Self::Strict,
            Profile::Psych => Self::Psych,
            Profile::Goccy => Self::Goccy,
        }
    }
}
