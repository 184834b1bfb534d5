//! [`About`]: the words and rules of a kind of site, such as Hiera or Terraform, for code that works with all kinds.

use strata_codec::yaml::Flavor;
use strata_lookup::Terms;

/// Describes a kind of site.
///
/// Prefer a word or a function to a further flag, so that commands and pages need no branch for the kind.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each kind has its own combination")]
pub struct About {
    /// The name in JSON, such as `stacks`.
    pub name: &'static str,
    /// The words for a site in a message, such as "the Terraform stacks".
    pub title: &'static str,

    // Hosts.
    /// The word for a host in a message.
    pub noun: &'static str,
    /// Whether facts describe the hosts. Otherwise the site's own files define them.
    pub has_facts: bool,
    /// The environment of a host that names none.
    pub default_environment: Option<&'static str>,
    /// Without facts, the variables that describe a host, such as `facts.directory`.
    pub host_variables: &'static [&'static str],
    /// Returns the part of a host's name that it shares with the hosts in its table: `api` for `api:live`.
    pub family_of: fn(&str) -> &str,
    /// Returns the end of a host's name that a table may leave out: `example.com` for `web1.example.com`.
    pub domain_of: fn(&str) -> Option<&str>,
    /// A condition for `--where`, as an example.
    pub condition_example: &'static str,
    /// The note for the error if a name after `--between` matches no host.
    pub between_note: Option<&'static str>,

    // Values.
    /// Whether keys belong to classes, whose code may choose how they merge.
    pub has_classes: bool,
    /// Whether values have no declared types, and hosts no facts.
    pub is_plain: bool,
    /// Whether a value may have placeholders for what only a plan can tell.
    pub has_placeholders: bool,
    /// Whether Strata can decrypt its secrets, if it has the key.
    pub decrypts: bool,
    /// The rules by which its YAML and its tests are read.
    pub flavor: Flavor,
    /// The words for its explanations.
    pub terms: Terms,
    /// The start of a variable's name as users write it, such as `var.`. Other root keys are then addresses.
    pub variable_prefix: Option<&'static str>,

    // Resources.
    /// Whether a change takes effect through a plan, which destroys a resource that has left the code.
    pub has_plans: bool,
    /// Names what a host has besides its keys, such as "rendered files".
    pub contents: Option<&'static str>,
    /// The help that names another command if a host has no catalog.
    pub instead_of_catalog: &'static str,

    // Tests.
    /// How a test names a resource, if hosts have any.
    pub resource_syntax: Option<ResourceSyntax>,
    /// The commented examples in a new file of tests.
    pub test_examples: &'static str,
    /// The test in that file, from its name on. With `None`, Strata writes a test of a shared value or a retired key.
    pub first_test: Option<&'static str>,
    /// A key that no host should have, as an example.
    pub retired_key: &'static str,
}

/// How tests name the resources of a kind.
#[derive(Debug)]
pub struct ResourceSyntax {
    /// For example `Service[nginx]`.
    pub example: &'static str,
    /// Returns the id of the resource that a text names, or `None` if the text has another form.
    pub id_of: fn(&str) -> Option<String>,
    /// Returns the id of a class, if the kind has classes.
    pub id_of_class: Option<fn(&str) -> String>,
}

impl About {
    /// The defaults. They fit files that merge with nothing to declare.
    pub const PLAIN: Self = Self {
        name: "",
        title: "the site",
        noun: "host",
        has_facts: false,
        default_environment: None,
        host_variables: &[],
        // Settings with one base leave its directory out of the names, so names without a colon are one family.
        family_of: |name| name.rsplit_once(':').map_or("", |(start, _)| start),
        domain_of: |_| None,
        condition_example: "name endsWith \"live\"",
        between_note: None,
        has_classes: false,
        is_plain: true,
        has_placeholders: false,
        decrypts: true,
        flavor: Flavor::Core,
        terms: Terms::Layers,
        variable_prefix: None,
        has_plans: false,
        contents: None,
        instead_of_catalog: "`strata lookup --all` shows the values",
        resource_syntax: None,
        test_examples: "\
#   where: facts.role == \"web\"   the hosts; by default, all
#   expect: {web.port: 443}      exact values
#   absent: [web.legacy]         keys that must not be set
#   assert:                      Expr conditions
#     - len(lookup(\"ntp.servers\")) >= 2
",
        first_test: None,
        retired_key: "legacy",
    };

    /// The defaults for a site whose hosts are machines with facts.
    pub const WITH_FACTS: Self = Self {
        has_facts: true,
        family_of: |_| "",
        domain_of: |name| Some(name.split_once('.')?.1),
        condition_example: "facts.role == \"web\"",
        between_note: Some("`--between` takes two hosts or two environments"),
        is_plain: false,
        ..Self::PLAIN
    };
}
