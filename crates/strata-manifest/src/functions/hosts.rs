//! `hosts`, which lists the hosts of the site with their saved facts.

use std::sync::{Arc, Mutex, PoisonError};

use strata_eval::{Accepts, Custom, Function, OwnedParameter};
use strata_value::{Type, Value};

use crate::inventory::{Inventory, Listing, refused};

pub(crate) const NAME: &str = "hosts";

/// The results of the latest calls, which say what an expression has read. Clones share the list.
#[derive(Clone, Default)]
pub(crate) struct Listings(Arc<Mutex<Vec<Arc<Listing>>>>);

impl Listings {
    pub(crate) fn take(&self) -> Vec<Arc<Listing>> {
        std::mem::take(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

pub(crate) fn function(inventory: &Arc<Inventory>, listings: Option<Listings>) -> Function {
    let inventory = Arc::clone(inventory);
    let filter = OwnedParameter {
        name: "facts".to_owned(),
        description: "The facts that a host must have.".to_owned(),
        ty: Type::Dynamic,
        accepts: Accepts { marked: true, ..Accepts::default() },
    };
    Function::Custom(Arc::new(Custom {
        description: "Returns the saved facts of each host that fits, by its name.".to_owned(),
        parameters: vec![filter],
        variadic: None,
        result: Box::new(|_| Ok(Type::Dynamic)),
        body: Box::new(move |arguments| {
            let filter = &arguments[0];
            if filter.contains_marks() {
                // The names of the hosts would give it away.
                return Err(refused("a secret cannot select hosts")
                    .hint("if it is public, wrap it in `nonsensitive(…)`"));
            }
            if filter.contains_unknown() {
                return Ok(Value::dynamic());
            }
            let listing = inventory.list(filter)?;
            if let Some(Listings(all)) = &listings {
                all.lock().unwrap_or_else(PoisonError::into_inner).push(Arc::clone(&listing));
            }
            Ok(listing.value.clone())
        }),
    }))
}
