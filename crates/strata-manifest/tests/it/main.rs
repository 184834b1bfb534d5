//! Integration tests, with all files in memory.

mod configuration_law;
mod control;
mod cycles;
mod declarations;
mod expansion;
mod files;
mod laws;
mod layers;
mod limits;
mod modules;
mod notify;
mod pages;
mod references;
mod resources;
mod sensitivity;
mod site;
mod subscribe;
mod validations;
