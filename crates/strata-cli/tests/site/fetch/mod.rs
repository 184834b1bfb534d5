//! `strata fetch`. The stage `live` of `.ci/run` also tries it on a real `PuppetDB`.

mod hosts;
mod modules;
