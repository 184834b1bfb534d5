//! `damaged-secret`, `text-after-secret` and `wrong-token`: strings that are not decrypted or interpolated as they look.

use std::collections::BTreeSet;

use base64ct::{Base64, Encoding as _};
use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_hiera::index::Reader;
use strata_site::lint::{Report, Rule};
use strata_value::Value;
use strata_value::secret_content::ENCRYPTED;

use super::Focus;
use crate::Site;

/// The functions of Hiera's tokens that look up a key.
const FUNCTIONS: [&str; 3] = ["hiera", "lookup", "alias"];

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    if focus == Focus::Site {
        check_paths(site, report);
    }
    for file in focus.files_in_use(site) {
        let decrypts = file.reader == Some(Reader::Eyaml) && file.text.text().contains(ENCRYPTED);
        if !decrypts && !file.text.text().contains("${") {
            continue;
        }
        for (_, key, entry) in file.entries() {
            for (_, leaf) in entry.value.leaves() {
                let mut findings = Vec::from_iter(wrong_token(leaf));
                if decrypts {
                    findings.extend(damaged(leaf).or_else(|| text_after_secret(leaf)));
                }
                for finding in findings {
                    report.findings.push(finding.at(span(leaf.origin()), "").path(key));
                }
            }
        }
    }
}

fn check_paths(site: &Site, report: &mut Report) {
    // The levels may share a `datadir`, and the set gives it only one finding.
    let mut places = BTreeSet::new();
    for level in site.hierarchy.levels.iter() {
        for (path, place) in level.paths().chain([level.datadir()]) {
            if path.contains("${") {
                places.insert(place);
            }
        }
    }
    for place in places {
        let finding = Rule::WrongToken.finding("`${…}` in a path stays as it is").at(place, "");
        let note = "Hiera interpolates only `%{…}`, so hosts silently miss this data";
        report.findings.push(finding.note(note).hint("write `%{` instead of `${`"));
    }
}

/// Whether a level would probably read a file, if its path had `%{` instead of `${`.
pub(super) fn is_behind_wrong_token(site: &Site, file: &str) -> bool {
    for level in site.hierarchy.levels.iter() {
        let (datadir, _) = level.datadir();
        for (path, _) in level.paths() {
            if let Some((start, _)) = format!("{datadir}/{path}").split_once("${")
                && file.starts_with(start.split("%{").next().unwrap_or(start))
            {
                return true;
            }
        }
    }
    false
}

/// Reports a string that has `${lookup('a')}` instead of `%{lookup('a')}`.
fn wrong_token(leaf: &Value) -> Option<Diagnostic> {
    let tokens = leaf.as_str()?.split("${").skip(1);
    let (function, _) = tokens
        .filter_map(|token| token.trim_start().split_once('('))
        .find(|(name, arguments)| FUNCTIONS.contains(name) && arguments.starts_with(['"', '\'']))?;
    let finding = Rule::WrongToken
        .finding(format!("`${{{function}(…)}}` stays as it is"))
        .note("`${…}` interpolates in Puppet code, but not in data");
    Some(finding.hint(format!("write `%{{{function}(…)}}`")))
}

fn damaged(leaf: &Value) -> Option<Diagnostic> {
    let damage = leaf.as_str()?.split(ENCRYPTED).skip(1).find_map(damage)?;
    let finding = Rule::DamagedSecret.finding(format!("an encrypted value {damage}"));
    Some(finding.hint("restore it from git, or encrypt the secret again").hide_source())
}

/// Reports stray text after `ENC[…]`. hiera-eyaml keeps the text around a block, apart from one final line break.
///
/// People use that to build a value such as `user:ENC[…]@db`. So this looks only at a string that starts with a block.
fn text_after_secret(leaf: &Value) -> Option<Diagnostic> {
    let block = leaf.as_str()?.trim_start_matches([' ', '"', '\'']).strip_prefix(ENCRYPTED)?;
    let (_, after) = block.split_once(']')?;
    let next_line = after.trim_start_matches('\n');
    // Another block on the next line is not stray text: a key and its certificate may each have a line.
    let has_only_blocks =
        next_line.is_empty() || after.starts_with('\n') && next_line.starts_with(ENCRYPTED);
    // Text that starts with a separator, as in `ENC[…]@db`, builds a value on purpose.
    let is_joined = after.starts_with(['@', ':', '/', '.', ',', ';', '&', '?', '-', '_', '%'])
        && after.trim_end().len() > 1;
    if has_only_blocks || is_joined {
        return None;
    }
    let finding = Rule::TextAfterSecret
        .finding("an encrypted value has text after its `]`")
        .note("hosts get the secret with that text appended");
    Some(finding.hint("remove the text, including any space").hide_source())
}

/// Says what is wrong with a block, given the text after `ENC[`. Its form is that of `EncHieraTokenType` in hiera-eyaml.
fn damage(rest: &str) -> Option<&'static str> {
    let Some((block, _)) = rest.split_once(']') else {
        return Some("has no closing `]`, so hosts get it undecrypted");
    };
    let (method, encoded) = block.split_once(',').unwrap_or(("PKCS7", block));
    let digits: Vec<_> = encoded.bytes().filter(|byte| !byte.is_ascii_whitespace()).collect();
    if digits.is_empty()
        || !digits.iter().all(|byte| byte.is_ascii_alphanumeric() || b"+/=".contains(byte))
    {
        return Some("is not Base64, so hosts get it undecrypted");
    }
    let length = digits.iter().filter(|digit| **digit != b'=').count() * 3 / 4;
    let is_cut = method == "PKCS7" && stated_length(&digits).is_some_and(|stated| stated > length);
    is_cut.then_some("is cut short, so its decryption fails")
}

/// Reads the length of a DER sequence of 256 to 65,535 bytes, as PKCS #7 has it for all usual secrets (X.690, 8.1.3).
fn stated_length(digits: &[u8]) -> Option<usize> {
    const HEADER_BYTES: usize = 4;
    /// Shorter blocks are not checked, because examples and test data have some that only start like a secret.
    const MIN_DIGITS: usize = 64;
    let header = Base64::decode_vec(std::str::from_utf8(digits.get(..MIN_DIGITS)?).ok()?).ok()?;
    let [0x30, 0x82, high, low, ..] = header[..] else { return None };
    Some(HEADER_BYTES + usize::from(u16::from_be_bytes([high, low])))
}
