//! Guesses the secrets that nothing declares, by their names and by their forms.
//!
//! [`Secrets`] is the one judge. It follows the names from a root key down to a value, and each name sets or passes on
//! a level of suspicion. The higher that level is, the more ordinary a value may look and still be hidden:
//!
//! ```yaml
//! passwords: {ann: orchid}                       # hidden: any value is a password here
//! cookie: {domain: example.com, seed: k7Qz2xWp4} # only `seed` is hidden: it looks random
//! max_tokens: 4096                               # shown: a quantity
//! ```

mod forms;
mod lines;
mod names;
mod texts;

use std::borrow::Cow;
use std::sync::Arc;

use globset::GlobMatcher;
use strata_value::{Entry, Key, Kind, Map, Value};

pub use forms::has_credential;
pub use lines::LineJudge;
use names::Level;
pub use names::{describes_setting, is_suspect_path, suggests_secret};
pub use texts::{Rarity, is_address, is_computed, is_harmless, looks_random};

/// The judge of a site. Clones share it.
#[derive(Clone, Debug)]
pub struct Secrets(Arc<SiteNames>);

/// The table `[secrets]` of the site file. A glob matches one name, or the dotted names from the root key down to it.
#[derive(Debug)]
struct SiteNames {
    secret: Vec<GlobMatcher>,
    plain: Vec<GlobMatcher>,
}

/// A position in a value, and what the names on the way to it say.
#[derive(Clone, Debug, Default)]
pub struct Place {
    /// The names from the root key on, joined with dots. Positions in lists are left out.
    pub path: String,
    level: Level,
    /// Whether the name stands for several secrets, as `passwords` does.
    is_plural: bool,
    /// The level that the title of a resource gives to its content.
    content_level: Level,
}

impl Secrets {
    /// Only the reader of the site file may call this, so that all code agrees. A test of the architecture checks that.
    pub fn of_site_file(secret: Vec<GlobMatcher>, plain: Vec<GlobMatcher>) -> Self {
        Self(Arc::new(SiteNames { secret, plain }))
    }

    /// Whether a name alone says that its value is a secret.
    pub fn is_secret_name(&self, name: &str) -> bool {
        self.root(name).level >= Level::Likely
    }

    /// Whether a variable of code has a secret. Names such as `lookup_key` are too common there to count.
    pub fn is_secret_variable(&self, name: &str, value: &Value) -> bool {
        if self.0.secret.is_empty() && !names::has_stem(name) {
            return false;
        }
        let place = self.root(name);
        place.level >= Level::Secret && place.hides(value)
    }

    /// Returns the place of a root key or of a variable.
    pub fn root(&self, name: &str) -> Place {
        self.below(&Place::default(), name)
    }

    /// Returns the place of a path with dots, such as `db.password`.
    pub fn at_path(&self, path: &str) -> Place {
        self.below_path(&Place::default(), path)
    }

    fn below_path(&self, above: &Place, path: &str) -> Place {
        path.split('.').fold(above.clone(), |place, name| self.below(&place, name))
    }

    /// Returns the place of a member of a map.
    pub fn below(&self, above: &Place, name: &str) -> Place {
        let path = above.path_to(name);
        // Most names say nothing, and are in a place that says nothing.
        let is_neutral = !above.is_suspect() && above.content_level == Level::Open;
        if is_neutral
            && self.0.secret.is_empty()
            && !name.starts_with('/')
            && !names::has_stem(name)
        {
            return Place::neutral(path);
        }
        let own_name = name.rsplit("::").next().unwrap_or(name);
        let matches = |glob: &GlobMatcher| {
            glob.is_match(own_name) || glob.is_match(name) || glob.is_match(&path)
        };
        if self.0.plain.iter().any(matches) {
            return Place::neutral(path);
        }
        if self.0.secret.iter().any(matches) {
            return Place { level: Level::Password, is_plural: true, ..Place::neutral(path) };
        }
        if name.starts_with('/') {
            // A path is a title. Its value is the content, or else a map of attributes.
            let file = self.of_resource(&path, name);
            let inherited = names::inherited_level(above.level, above.is_plural, "");
            return Place { level: file.content_level.max(inherited), ..file };
        }
        let inherited = match above.content_level {
            Level::Open => names::inherited_level(above.level, above.is_plural, own_name),
            level if names::CONTENT_ATTRIBUTES.contains(&name) => level,
            _ => Level::Open,
        };
        match names::sign_of(name, &above.path) {
            Some(sign) if sign.level >= inherited => {
                Place { level: sign.level, is_plural: sign.is_plural, ..Place::neutral(path) }
            }
            _ => Place { level: inherited, ..Place::neutral(path) },
        }
    }

    /// Returns the place of an entry. In `{name: DB_PASSWORD, value: orchid}`, the name beside the value counts.
    pub fn of_entry(&self, above: &Place, map: &Map, entry: &Entry) -> Place {
        let name = entry.key.as_str().map_or_else(|| entry.key.to_string().into(), Cow::Borrowed);
        let mut place = self.below(above, &name);
        if name == "value" {
            for naming in names::NAMING_ENTRIES {
                if let Some(real_name) = map.get(Key::new(naming)).and_then(Value::as_str) {
                    place.level = place.level.max(self.below(above, real_name).level);
                }
            }
        }
        place
    }

    /// Returns the place of a member of a list. In `[--password, orchid]`, the member before it counts.
    pub fn of_member(&self, above: &Place, before: Option<&Value>) -> Place {
        let mut place = above.member();
        if let Some(option) = before.and_then(Value::as_str)
            && option.starts_with("--")
            && !option.contains(['=', ' '])
        {
            place.level = place.level.max(self.root(option).level);
        }
        place
    }

    /// Returns the place of a resource.
    ///
    /// A title such as `/etc/munge/munge.key` or `db_password` describes the content, but not the owner or the mode.
    pub fn of_resource(&self, id: &str, title: &str) -> Place {
        // These are about passwords, but have none.
        if title.contains("/pam.d/") || title.ends_with("/etc/passwd") {
            return Place::neutral(id.to_owned());
        }
        let file_name = title.rsplit('/').next().unwrap_or(title);
        Place { content_level: self.root(file_name).level, ..Place::neutral(id.to_owned()) }
    }

    /// Lists the leaves of a named value that are secrets by their names, or have a token or a hash.
    pub fn leaves_in(&self, name: &str, value: &Value) -> Vec<Value> {
        let mut leaves = Vec::new();
        self.add_leaves(&self.root(name), value, &mut leaves);
        leaves
    }

    /// Like [`Self::leaves_in`], for any place. The readers of data limit its depth, which bounds the recursion.
    pub fn add_leaves(&self, place: &Place, value: &Value, leaves: &mut Vec<Value>) {
        if let Some(map) = value.as_map() {
            for entry in map {
                self.add_leaves(&self.of_entry(place, map, entry), &entry.value, leaves);
            }
        } else if let Some(list) = value.as_seq() {
            let mut before = None;
            for member in list {
                self.add_leaves(&self.of_member(place, before), member, leaves);
                before = Some(member);
            }
        } else if place.hides(value) || value.as_str().is_some_and(forms::is_secret_word) {
            leaves.push(value.clone());
        }
    }

    /// Lists the secrets in the lines of a text, such as `orchid` in `DB_PASSWORD=orchid`.
    pub fn in_text<'t>(&self, text: &'t str) -> impl Iterator<Item = &'t str> {
        let mut judge = LineJudge::new(self, &Place::default());
        let secrets = text.lines().flat_map(move |line| judge.secrets_in(line));
        secrets.map(|secret| secret.trim_matches(['"', '\'']))
    }

    /// Whether any line of a text has a secret.
    pub fn is_in_text(&self, text: &str) -> bool {
        self.in_text(text).next().is_some()
    }

    /// Whether the code that sets a name has a secret.
    pub fn is_in_code(&self, name: &str, code: &str) -> bool {
        let is_empty = matches!(code, "[]" | "{}");
        let is_variable = code.starts_with('$') && !code.contains([' ', '(']);
        if is_empty || is_variable || is_harmless(code.trim_matches(['"', '\''])) {
            return false;
        }
        self.is_secret_name(name)
            || self.is_in_text(code)
            || strata_value::secret_content::is_secret(code)
    }
}

impl PartialEq for Secrets {
    fn eq(&self, other: &Self) -> bool {
        let are_equal = |ours: &[GlobMatcher], theirs: &[GlobMatcher]| {
            ours.iter().map(GlobMatcher::glob).eq(theirs.iter().map(GlobMatcher::glob))
        };
        are_equal(&self.0.secret, &other.0.secret) && are_equal(&self.0.plain, &other.0.plain)
    }
}

impl Place {
    /// Returns a place whose names say nothing, such as that of a resource.
    pub fn neutral(path: String) -> Self {
        Self { path, ..Self::default() }
    }

    /// Returns the same place in a file for secrets.
    #[must_use]
    pub fn in_secret_file(self) -> Self {
        Self { level: Level::Password, is_plural: true, ..self }
    }

    /// Appends a name to the path.
    pub fn path_to(&self, name: &str) -> String {
        if self.path.is_empty() { name.to_owned() } else { [&self.path, ".", name].concat() }
    }

    /// Returns the place of the members of a list. One token is a string, so a list under that name has something else.
    #[must_use]
    pub fn member(&self) -> Self {
        let is_other = !self.is_plural && matches!(self.level, Level::Likely | Level::Secret);
        let level = if is_other { Level::Possible } else { self.level };
        Self { level, ..Self::neutral(self.path.clone()) }
    }

    /// Whether any value here may be hidden.
    pub fn is_suspect(&self) -> bool {
        self.level > Level::Open
    }

    /// Whether a leaf is a secret here.
    pub fn hides(&self, leaf: &Value) -> bool {
        match leaf.kind() {
            _ if !self.is_suspect() => false,
            Kind::String(text) => self.hides_text(text),
            _ => leaf.number_text().is_some_and(|number| self.hides_text(&number)),
        }
    }

    fn hides_text(&self, text: &str) -> bool {
        const MIN_PIN_DIGITS: usize = 4;
        const MIN_SENTENCE_WORDS: usize = 4;
        let text = text.trim();
        // `APP_CLIENT_SECRET: CLIENT_SECRET` says where a secret is kept.
        let normal = |name: &str| name.to_ascii_lowercase().replace('-', "_");
        let is_own_name = text.contains('_') && normal(&self.path).ends_with(&normal(text));
        if !self.is_suspect() || is_harmless(text) || is_own_name {
            return false;
        }
        if text.bytes().all(|byte| byte.is_ascii_digit()) {
            return match self.level {
                Level::Password => text.len() > 1,
                Level::Secret | Level::Likely => !self.is_plural && text.len() >= MIN_PIN_DIGITS,
                Level::Possible | Level::Open => false,
            };
        }
        // A template may have a default in it.
        let is_sentence =
            !text.contains(['\n', '{', '%']) && text.split(' ').count() >= MIN_SENTENCE_WORDS;
        match self.level {
            Level::Password => true,
            Level::Secret => !is_sentence && !texts::is_measure(text) && !texts::is_url(text),
            Level::Likely => !is_sentence && Rarity::of(text) >= Rarity::Name,
            Level::Possible | Level::Open => texts::looks_random(text),
        }
    }
}
