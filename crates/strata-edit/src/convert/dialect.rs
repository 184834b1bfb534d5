//! The block types and special attributes of the programs that read HCL.
//!
//! JSON shows neither, so a converter has to know them. The tables follow each program's page on its
//! JSON syntax, and its reference of blocks. They need not be complete: see [`Hints`](super::hints).

use super::schema::Entry::{self, Attribute, Block, Foreign, Ordered};
use super::schema::Role::{Bare, Literal, Requirement};

/// A program's use of HCL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialect {
    /// A module of Terraform or OpenTofu.
    Terraform,
    /// Their test files.
    TerraformTest,
    /// Values for variables, such as a `.tfvars` file.
    Variables,
    /// A Packer template.
    Packer,
    /// A Nomad job.
    Nomad,
    /// A definition for Docker Bake.
    Bake,
}

/// In each of these block types, each of these names has this meaning. The empty type is the file,
/// and `*` is any other name.
pub(super) type Row = (&'static str, &'static str, Entry);

impl Dialect {
    /// Recognizes a file in native syntax or JSON by its name, such as `main.tf.json`.
    pub fn of_file(name: &str) -> Option<Self> {
        let name = name.rsplit(['/', '\\']).next().unwrap_or(name).to_ascii_lowercase();
        let stem = [".json", ".hcl"].iter().find_map(|it| name.strip_suffix(it)).unwrap_or(&name);
        Some(match stem.rsplit_once('.').map(|(_, extension)| extension) {
            Some("tf" | "tofu") => Self::Terraform,
            Some("tftest" | "tofutest" | "tfmock") => Self::TerraformTest,
            Some("tfvars" | "pkrvars") => Self::Variables,
            Some("pkr") => Self::Packer,
            Some("nomad") => Self::Nomad,
            _ if stem.starts_with("docker-bake") => Self::Bake,
            _ => return None,
        })
    }

    /// Whether an attribute has keywords or references instead of strings. `keys` lead from its block to a value.
    #[cfg(feature = "select")]
    pub(crate) fn takes_keyword(self, block_type: &str, keys: &[&str]) -> bool {
        let Some(attribute) = keys.first() else { return false };
        let has = |list: &str, name: &str| list.split(' ').any(|listed| listed == name);
        self.rows().any(|(block_types, names, entry)| {
            has(block_types, block_type)
                && match entry {
                    Attribute(Bare) => has(names, attribute),
                    Attribute(Requirement) => keys.get(1) == Some(&super::schema::ALIASES),
                    _ => false,
                }
        })
    }

    pub(super) fn rows(self) -> impl Iterator<Item = &'static Row> {
        let own = match self {
            Self::Terraform => TERRAFORM,
            Self::TerraformTest => TERRAFORM_TEST,
            Self::Variables => &[("", "*", Attribute(Literal))],
            Self::Packer => PACKER,
            Self::Nomad => NOMAD,
            Self::Bake => BAKE,
        };
        COMMON.iter().chain(own)
    }
}

/// The type of a block that a provider, plugin or driver defines.
pub(super) const FOREIGN: &str = "?";

const COMMON: &[Row] = &[
    (FOREIGN, "*", Foreign),
    ("content", "*", Foreign),
    ("dynamic", "content", Block(0)),
    ("dynamic", "iterator", Attribute(Bare)),
    ("variable", "validation", Block(0)),
    ("variable", "type", Attribute(Bare)),
];

const TERRAFORM: &[Row] = &[
    ("", "terraform language locals import moved removed", Block(0)),
    ("", "variable output module provider check", Block(1)),
    ("", "resource data ephemeral action", Block(2)),
    ("variable", "default", Attribute(Literal)),
    ("variable output", "description deprecated", Attribute(Literal)),
    ("output", "type", Attribute(Bare)),
    ("resource data ephemeral provider config _", "*", Foreign),
    ("resource data ephemeral provider module provisioner", "_", Block(0)),
    ("resource data ephemeral action import", "provider", Attribute(Bare)),
    ("resource data ephemeral module output", "depends_on", Attribute(Bare)),
    ("resource data ephemeral module removed", "lifecycle", Block(0)),
    ("resource removed", "provisioner", Ordered(1)),
    ("resource removed provisioner", "connection", Block(0)),
    ("provisioner", "when on_failure", Attribute(Bare)),
    ("lifecycle output", "precondition postcondition action_trigger", Block(0)),
    ("lifecycle", "ignore_changes replace_triggered_by", Attribute(Bare)),
    ("action", "config", Block(0)),
    ("action_trigger", "events actions", Attribute(Bare)),
    ("module", "providers", Attribute(Bare)),
    ("import moved removed", "from to", Attribute(Bare)),
    ("check", "data", Block(2)),
    ("check", "assert", Block(0)),
    ("terraform", "required_providers cloud encryption", Block(0)),
    ("terraform", "backend provider_meta", Block(1)),
    ("terraform language", "experiments edition", Attribute(Bare)),
    ("language", "compatible_with", Block(0)),
    ("required_providers", "*", Attribute(Requirement)),
    ("backend cloud", "workspaces", Block(0)),
    ("encryption", "key_provider method", Block(2)),
    ("encryption", "state plan remote_state_data_sources", Block(0)),
    ("remote_state_data_sources", "default", Block(0)),
    ("remote_state_data_sources", "remote_state_data_source", Block(1)),
    ("state plan default remote_state_data_source fallback", "fallback", Block(0)),
    ("state plan default remote_state_data_source fallback", "method", Attribute(Bare)),
];

/// The common resources whose blocks are really attributes, with the names of those blocks and all of
/// their arguments. JSON must set each argument (Terraform, "Attributes as Blocks"). A provider
/// ignores those it does not have, and its own schema replaces this table.
pub(super) const ATTRIBUTES_AS_BLOCKS: &[(&str, &str, &str)] = &[
    (
        "aws_security_group aws_default_security_group",
        "ingress egress",
        "cidr_blocks description from_port ipv6_cidr_blocks prefix_list_ids protocol \
         security_groups self to_port",
    ),
    (
        "aws_route_table aws_default_route_table",
        "route",
        "carrier_gateway_id cidr_block core_network_arn destination_prefix_list_id \
         egress_only_gateway_id gateway_id instance_id ipv6_cidr_block local_gateway_id \
         nat_gateway_id network_interface_id transit_gateway_id vpc_endpoint_id \
         vpc_peering_connection_id",
    ),
    (
        "aws_network_acl",
        "ingress egress",
        "action cidr_block from_port icmp_code icmp_type ipv6_cidr_block protocol rule_no to_port",
    ),
    (
        "azurerm_network_security_group",
        "security_rule",
        "access description destination_address_prefix destination_address_prefixes \
         destination_application_security_group_ids destination_port_range \
         destination_port_ranges direction name priority protocol source_address_prefix \
         source_address_prefixes source_application_security_group_ids source_port_range \
         source_port_ranges",
    ),
    ("azurerm_route_table", "route", "address_prefix name next_hop_in_ip_address next_hop_type"),
    (
        "azurerm_key_vault",
        "access_policy",
        "application_id certificate_permissions key_permissions object_id secret_permissions \
         storage_permissions tenant_id",
    ),
];

const TERRAFORM_TEST: &[Row] = &[
    ("", "run", Ordered(1)),
    ("", "provider mock_provider variable", Block(1)),
    ("", "test", Block(0)),
    (" run", "variables", Block(0)),
    (" run mock_provider", "override_resource override_data override_module", Block(0)),
    (" mock_provider", "mock_resource mock_data", Block(1)),
    ("provider", "*", Foreign),
    ("variable", "default description", Attribute(Literal)),
    ("run", "assert module plan_options", Block(0)),
    ("run", "command providers expect_failures", Attribute(Bare)),
    ("plan_options", "mode replace target", Attribute(Bare)),
    ("override_resource override_data override_module", "target override_during", Attribute(Bare)),
    ("mock_provider mock_resource mock_data", "override_during", Attribute(Bare)),
];

const PACKER: &[Row] = &[
    ("", "packer variables locals build hcp_packer_registry", Block(0)),
    ("", "variable local", Block(1)),
    ("", "source data", Block(2)),
    ("variable", "description", Attribute(Literal)),
    ("packer", "required_plugins", Block(0)),
    ("build", "source provisioner post-processor error-cleanup-provisioner", Ordered(1)),
    ("build", "post-processors hcp_packer_registry", Block(0)),
    ("post-processors", "post-processor", Ordered(1)),
    ("build source data provisioner post-processor error-cleanup-provisioner", "*", Foreign),
];

/// Nomad's block types without labels. Many can be nested in several others.
const NOMAD_BLOCKS: &str = "affinity artifact change_script check check_restart cni connect \
    constraint consul csi_plugin cron disconnect dispatch_payload dns ephemeral_disk expose gateway \
    identity ingress lifecycle link listener logs mesh mesh_gateway migrate mount_options multiregion \
    network numa parameterized path periodic proxy reschedule resources restart scaling schedule \
    service sidecar_service sidecar_task spread strategy template terminating tls transparent_proxy \
    ui update upstreams vault volume_mount wait weights";
const NOMAD_LABELED: &str = "action device group port region secret target task volume";

const NOMAD: &[Row] = &[
    ("", "job variable", Block(1)),
    ("", "variables locals", Block(0)),
    ("variable", "description", Attribute(Literal)),
    ("job", NOMAD_BLOCKS, Block(0)),
    ("job", NOMAD_LABELED, Block(1)),
    (NOMAD_LABELED, NOMAD_BLOCKS, Block(0)),
    (NOMAD_LABELED, NOMAD_LABELED, Block(1)),
    (NOMAD_BLOCKS, NOMAD_BLOCKS, Block(0)),
    (NOMAD_BLOCKS, NOMAD_LABELED, Block(1)),
    ("job group task region service sidecar_service sidecar_task", "meta env", Block(0)),
    ("task sidecar_task proxy scaling", "config policy", Block(0)),
    ("policy", "check target", Block(1)),
    ("check", "strategy", Block(1)),
    ("job config policy", "*", Foreign),
    (NOMAD_LABELED, "*", Foreign),
    (NOMAD_BLOCKS, "*", Foreign),
];

const BAKE: &[Row] = &[
    ("", "target group variable function", Block(1)),
    ("function", "params variadic_params", Attribute(Bare)),
];
