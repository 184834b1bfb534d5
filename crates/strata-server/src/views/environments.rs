//! The choice of an environment.

use maud::{Html, html};
use strata_site::{HostId, records};
use strata_value::Value;

use super::Context;
use crate::Route;
use crate::new_host::name_in;

/// Narrows the list of hosts to those of one environment.
pub(super) fn tabs(context: Context<'_>) -> Html {
    let environments = &context.site().environments;
    let tab = |name: &str, condition: &str| {
        let is_current = context.get("where").unwrap_or_default() == condition;
        let address = context.address.clone().with("page", "").with("where", condition);
        html! { a href=(address) aria-current=[is_current.then_some("page")] { (name) } }
    };
    html! {
        @if context.site().has_several_environments() {
            nav.tabs aria-label="Environments" {
                (tab("all environments", ""))
                @for name in environments {
                    (tab(name, &format!("environment == {}", records::json(&Value::string(name)))))
                }
            }
        }
    }
}

/// Shows a page of a host as it would be in another environment. `route` takes the host's name there.
pub(super) fn choice(context: Context<'_>, host: HostId, route: impl Fn(String) -> Route) -> Html {
    let site = context.site();
    let own = site.environment(host);
    html! {
        @if site.checkout.environments.len() > 1 {
            details.choice {
                summary { "Environment: " (own) }
                nav.tabs aria-label="Environments" {
                    @for name in &site.checkout.environments {
                        @let address = context.address.carry(route(name_in(site, host, name)), &["q", "merge"]);
                        a href=(address) aria-current=[(name == own).then_some("page")] { (name) }
                    }
                }
            }
        }
    }
}
