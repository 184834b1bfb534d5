//! [`About`]: the properties of a kind of site, such as Hiera or Terraform, for code that works with all kinds.

use strata_codec::yaml::Flavor;
use strata_lookup::Terms;

/// Describes a kind of site. Commands and pages read this, and do not ask which kind they have.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each kind has its own combination")]
pub struct About {
    /// The name in JSON, such as `stacks`.
    pub name: &'static str,
    /// The words for a site in a message, such as "the Terraform stacks".
    pub title: &'static str,
    /// The word for a host in a message.
    pub noun: &'static str,
    /// Whether facts describe the hosts. Otherwise the site's own files define them.
    pub has_facts: bool,
    /// Whether a site answers for any name, and makes up samples if it lacks facts.
    pub has_samples: bool,
    /// Whether keys belong to classes, whose code may choose how they merge.
    pub has_classes: bool,
    /// Whether the keys are typed variables of HCL.
    pub has_variables: bool,
    /// Whether a change takes effect through a plan, which destroys a resource that has left the code.
    pub has_plans: bool,
    /// Whether a value may have placeholders for what only a plan can tell.
    pub has_placeholders: bool,
    /// Whether Strata can decrypt its secrets, if it has the key.
    pub decrypts: bool,
    /// The rules by which its YAML and its tests are read.
    pub flavor: Flavor,
    /// The words for its explanations.
    pub terms: Terms,
    /// Without facts, the variables that describe a host, such as `facts.directory`.
    pub host_variables: &'static [&'static str],
    /// What users write before the name of a variable, such as `var.`. Other root keys are then addresses.
    pub variable_prefix: Option<&'static str>,
    /// What a host has besides its keys, such as "rendered files".
    pub contents: &'static str,
    /// Whether each host has those contents. Otherwise only a fleet [with catalogs](crate::AnyFleet::has_catalogs) does.
    pub always_has_contents: bool,
    /// An example of how a test names a resource, if there are any.
    pub resource_example: Option<&'static str>,
    /// The help that names another command if a host has no catalog.
    pub instead_of_catalog: &'static str,
    /// The commented examples in a newly created file of tests.
    pub test_examples: &'static str,
}

impl About {
    /// The defaults. They fit files that merge with nothing to declare.
    pub const PLAIN: Self = Self {
        name: "",
        title: "the site",
        noun: "host",
        has_facts: false,
        has_samples: false,
        has_classes: false,
        has_variables: false,
        has_plans: false,
        has_placeholders: false,
        decrypts: true,
        flavor: Flavor::Core,
        terms: Terms::Layers,
        host_variables: &[],
        variable_prefix: None,
        contents: "resources",
        always_has_contents: false,
        resource_example: None,
        instead_of_catalog: "`strata lookup --all` shows the values",
        test_examples: "\
#   where: facts.role == \"web\"   the hosts; by default, all
#   expect: {web.port: 443}      exact values
#   absent: [web.legacy]         keys that must not be set
#   assert:                      Expr conditions
#     - len(lookup(\"ntp.servers\")) >= 2
",
    };

    /// Whether values have no declared types, and hosts no facts.
    pub const fn is_plain(&self) -> bool {
        !self.has_facts && !self.has_variables
    }
}
