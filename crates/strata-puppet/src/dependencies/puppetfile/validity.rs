//! Decides whether Ruby accepts a Puppetfile. r10k deploys nothing of an environment otherwise.

use strata_ruby::syntax::{self, Form, Kind, Node, OTHER_ENCODING, ParseError};

use crate::dependencies::PuppetfileFlaw;

/// The methods of a Puppetfile in r10k, followed by those that librarian-puppet adds.
const DECLARATIONS: &str = "forge mod moduledir \
    exclusion git github_tarball metadata modulefile path source";

/// The methods that all Ruby code can call, and that neither define others nor end the file.
const PLAIN_METHODS: &str = "Array Complex Float Hash Integer Rational String URI Pathname ` _ __dir__ \
    __method__ format lambda open p pp print printf proc putc puts rand sleep sprintf system warn";

/// The other methods of every object. After a call of one, any word may have a meaning, or never run.
const OTHER_METHODS: &str = "__callee__ __id__ __send__ abort at_exit autoload binding block_given? caller \
    caller_locations catch class_eval clone define_method define_singleton_method display dup enum_for eval \
    exec exit exit! extend fail fork freeze gem gets global_variables hash include inspect instance_eval \
    instance_exec instance_variable_defined? instance_variable_get instance_variable_set instance_variables \
    itself load local_variables loop method methods object_id public_send raise readline readlines require \
    require_relative respond_to? select send singleton_class spawn srand tap test then throw to_enum to_s trap";

/// Returns the first error for which Ruby refuses a Puppetfile.
///
/// A file that exceeds a limit of Strata, or that names another encoding than UTF-8, has none.
pub fn puppetfile_error(bytes: &[u8]) -> Option<PuppetfileFlaw> {
    let text = String::from_utf8_lossy(bytes);
    let (offset, reason) = match syntax::parse(&text, Form::Ruby) {
        Err(ParseError::Syntax { message, span }) => (span.start as usize, message),
        Err(_) => return None,
        Ok(code) => {
            let has_other_encoding =
                matches!(code.body.kind, Kind::Unsupported { construct: OTHER_ENCODING, .. });
            if has_other_encoding {
                return None;
            }
            let is_utf8 = std::str::from_utf8(bytes).is_ok();
            if !is_utf8 && let Some(offset) = first_stray_byte(&text) {
                (offset, "invalid UTF-8".to_owned())
            } else {
                // The word may be a pasted token, so the reason does not quote it.
                (first_unknown_word(&code.body)?, "undefined variable or method".to_owned())
            }
        }
    };
    // An error at the end of the file belongs to its last line with text.
    let before = &text.as_bytes()[..offset.min(text.trim_end().len())];
    Some(PuppetfileFlaw::new(memchr::memchr_iter(b'\n', before).count() + 1, &reason, ""))
}

/// Finds a replaced byte outside the comments. Ruby takes any bytes in a comment.
fn first_stray_byte(text: &str) -> Option<usize> {
    let comments = syntax::comments(text);
    let is_in_comment =
        |offset: u32| comments.iter().any(|span| (span.start..span.end).contains(&offset));
    let mut replaced = text.match_indices(char::REPLACEMENT_CHARACTER);
    Some(replaced.find(|(offset, _)| !is_in_comment(*offset as u32))?.0)
}

/// Finds a word such as `latest` in `mod 'a/b', latest`, for which r10k raises "unrecognized declaration".
///
/// The search ends at the first statement that may define unseen methods, or end the file.
fn first_unknown_word(body: &Node) -> Option<usize> {
    let statements = match &body.kind {
        Kind::Sequence(statements) => statements,
        _ => std::slice::from_ref(body),
    };
    let mut defined = Vec::new();
    for statement in statements {
        // A `return` in a method leaves only that method.
        let is_method = matches!(statement.kind, Kind::Def { .. });
        for node in statement.descendants() {
            match &node.kind {
                Kind::Def { name, .. } if name.as_str()? == "method_missing" => return None,
                Kind::Def { name, .. } | Kind::Alias { new: name, .. } => {
                    defined.push(name.as_str()?);
                }
                Kind::Call(call) if is_listed(call.name.as_str()?, OTHER_METHODS) => return None,
                Kind::Jump(..) if !is_method => return None,
                _ => {}
            }
        }
        let mut pending = vec![statement];
        while let Some(node) = pending.pop() {
            if let Kind::Call(call) = &node.kind
                && call.receiver.is_none()
                && let Some(name) = call.name.as_str()
                // As a value, a bare word such as `git` in `git => URL` has lost its colon.
                && (!is_listed(name, DECLARATIONS) || call.is_word && !std::ptr::eq(node, statement))
                && !is_listed(name, PLAIN_METHODS)
                && !defined.contains(&name)
            {
                return Some(call.name_at as usize);
            }
            pending.extend(parts_that_always_run(node));
        }
    }
    None
}

fn is_listed(name: &str, list: &str) -> bool {
    list.split(' ').any(|listed| listed == name)
}

/// Lists the parts of an expression that Ruby evaluates whatever their values are.
fn parts_that_always_run(node: &Node) -> Vec<&Node> {
    match &node.kind {
        Kind::Call(call) if call.skips_nil => call.receiver.iter().collect(),
        Kind::Call(_) | Kind::Hash(_) | Kind::Array(_) | Kind::Interpolation(_) => node.children(),
        Kind::Assign { value: first, .. }
        | Kind::If { test: first, .. }
        | Kind::And(first, _)
        | Kind::Or(first, _) => vec![first],
        _ => Vec::new(),
    }
}
