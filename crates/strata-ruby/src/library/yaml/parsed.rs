//! Parses each text of YAML once for all hosts and threads.
//!
//! The key is the text itself, so no result is ever stale. Each run still makes its own objects from it.

use std::sync::{Arc, LazyLock, Mutex, OnceLock, PoisonError};

use hashbrown::HashMap;
use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor, WrittenForm};
use strata_diagnostics::SourceMap;

use crate::Data;
use crate::limits::MAX_ELEMENTS;

/// The cache starts again when its texts have more bytes than this.
const CAPACITY: usize = 16 << 20;

/// The least that one text counts toward [`CAPACITY`].
const BYTES_PER_ENTRY: usize = 256;

/// The starts of the tags that may give objects, or symbols as keys.
const TAGS: [&str; 10] =
    ["!ruby", "!binary", "!omap", "!set", "!str:", "!map:", "!seq:", "!<", "! ':", "! \":"];

const REGEXP_TAG: &str = "!ruby/regexp";

/// The first document of a text.
#[derive(Clone)]
pub(super) struct Document {
    pub data: Data,
    pub has_aliases: bool,
    pub has_regexps: bool,
}

/// Says why a text has no result.
#[derive(Clone, Copy)]
pub(super) enum Refusal {
    Invalid,
    /// Ruby may read it, but Strata does not support the named construct.
    Unsupported(&'static str),
}

/// `None` stands for a text without a document.
type Parsed = Result<Option<Document>, Refusal>;

#[derive(Default)]
struct Shared {
    /// Threads that ask for one text wait for the first, without locking the table.
    by_text: HashMap<String, Arc<OnceLock<Parsed>>>,
    bytes: usize,
}

static SHARED: LazyLock<Mutex<Shared>> = LazyLock::new(Mutex::default);

pub(super) fn document(text: &str) -> Parsed {
    let mut shared = SHARED.lock().unwrap_or_else(PoisonError::into_inner);
    if !shared.by_text.contains_key(text) {
        if shared.bytes > CAPACITY {
            *shared = Shared::default();
        }
        shared.bytes += text.len().max(BYTES_PER_ENTRY);
    }
    let slot = Arc::clone(shared.by_text.entry_ref(text).or_default());
    drop(shared);
    slot.get_or_init(|| parse(text)).clone()
}

fn parse(text: &str) -> Parsed {
    use Refusal::Unsupported;

    // Only libyaml takes these for line breaks.
    if text.contains(['\u{85}', '\u{2028}', '\u{2029}']) {
        return Err(Unsupported("a line break of Unicode in YAML"));
    }
    // Merges copy entries, so aliases may take more time than the text has paid for.
    let nodes = (1000 + 8 * text.len()).min(MAX_ELEMENTS) as u32;
    let readable = with_regexps_as_symbols(text).ok_or(Unsupported("this tag in YAML"))?;
    let has_regexps = readable != text;
    let file = SourceMap::default().add_private("", readable.into());
    let read = match yaml::read(&file, Flavor::Psych, &Limits { nodes, ..Limits::default() }) {
        Ok(read) => read,
        Err(errors) => {
            return Err(match errors.iter().next().map(|error| error.code) {
                Some("yaml-syntax" | "yaml-tab") => Refusal::Invalid,
                Some("yaml-date") => Unsupported("a date in YAML"),
                _ => Unsupported("this form of YAML"),
            });
        }
    };
    if read.documents == 0 {
        return Ok(None);
    }
    let has_aliases = has_aliases(text).ok_or(Unsupported("this tag or alias in YAML"))?;
    // The reader takes `:a` and `a` for the same key.
    let has_duplicates = read.warnings.iter().any(|warning| warning.code == "yaml-duplicate-key");
    if has_duplicates && text.split([' ', '\n', '{', ',']).any(|word| word.starts_with(':')) {
        return Err(Unsupported("YAML with symbols and duplicate keys"));
    }
    Ok(Some(Document { data: read.value, has_aliases, has_regexps }))
}

/// The reader has no regular expressions, so `!ruby/regexp /a/` goes through it as `!ruby/symbol /a/`, which is as long.
/// Returns `None` if that could be mistaken for a real symbol.
fn with_regexps_as_symbols(text: &str) -> Option<String> {
    let mut readable = text.to_owned();
    if !text.contains(REGEXP_TAG) {
        return Some(readable);
    }
    let mut symbols =
        text.split([' ', '\t', '\n', '[', '{', ',']).filter_map(|it| it.strip_prefix(':'));
    if symbols.any(|it| it.starts_with(['/', '"', '\''])) {
        return None;
    }
    for (at, node) in yaml::layout(text)?.iter().enumerate() {
        if at > 0 && node.parent.is_none() {
            break;
        }
        if node.tag.as_deref() == Some(REGEXP_TAG) {
            let WrittenForm::Scalar(value) = &node.form else { return None };
            value.as_str().filter(|it| it.starts_with('/'))?;
            let start = text.get(..node.value.start)?.rfind(REGEXP_TAG)?;
            readable.replace_range(start..start + REGEXP_TAG.len(), "!ruby/symbol");
        }
    }
    Some(readable)
}

/// Looks for aliases in the first document. Returns `None` if the parsed data cannot tell which objects Ruby makes.
fn has_aliases(text: &str) -> Option<bool> {
    if text.split(REGEXP_TAG).any(|part| TAGS.iter().any(|tag| part.contains(tag))) {
        return None;
    }
    if !text.contains('*') || !text.contains('&') {
        return Some(false);
    }
    let nodes = yaml::layout(text)?;
    let mut found = false;
    for node in nodes.iter().skip(1).take_while(|it| it.parent.is_some()) {
        if node.key.as_ref().is_some_and(|it| text[it.1.clone()].starts_with(['*', '[', '{'])) {
            return None;
        }
        if let WrittenForm::Alias(_) = node.form {
            // An empty collection is not linked with its alias. Only code that changes one in place could tell.
            node.alias_of?;
            found = true;
        }
    }
    Some(found)
}
