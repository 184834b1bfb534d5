//! Ansible's rules for inventories, variables, plays and roles.

mod config;
mod inventory;
mod jinja;
mod store;
mod tagged;
