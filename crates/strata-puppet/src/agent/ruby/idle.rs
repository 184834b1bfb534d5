//! Keeps the loaded types of a thread for its next host. Loading one costs as much as five checks.

use std::cell::RefCell;
use std::sync::{Arc, Weak};

use super::RubyType;
use super::interpreter::Interpreter;
use crate::agent::platform::Platform;

thread_local! {
    static IDLE: RefCell<Vec<(Weak<RubyType>, Interpreter)>> = const { RefCell::new(Vec::new()) };
}

pub(super) fn take(ty: &Arc<RubyType>, platform: Platform) -> Option<Interpreter> {
    IDLE.with_borrow_mut(|all| {
        let at = all.iter_mut().position(|(own, interpreter)| {
            own.as_ptr() == Arc::as_ptr(ty) && interpreter.adapt_to(platform)
        })?;
        Some(all.swap_remove(at).1)
    })
}

pub(super) fn keep(ty: &Arc<RubyType>, interpreter: Interpreter) {
    IDLE.with_borrow_mut(|all| {
        all.retain(|(own, _)| own.strong_count() > 0);
        all.push((Arc::downgrade(ty), interpreter));
    });
}
