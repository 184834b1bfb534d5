//! The facts that Facter 4 calls legacy, and that agents no longer send since Puppet 8.

use std::sync::LazyLock;

use hashbrown::HashMap;
use strata_site::model::sample::systems::OF_MACHINE;

/// Each legacy fact that [`OF_MACHINE`] lacks, with the structured fact that has the same value.
const OTHERS: [(&str, &str); 35] = [
    ("fqdn", "networking.fqdn"),
    ("hostname", "networking.hostname"),
    ("domain", "networking.domain"),
    ("network6", "networking.network6"),
    ("scope6", "networking.scope6"),
    ("lsbminordistrelease", "os.distro.release.minor"),
    ("lsbrelease", "os.distro.specification"),
    ("selinux_config_mode", "os.selinux.config_mode"),
    ("selinux_config_policy", "os.selinux.config_policy"),
    ("selinux_current_mode", "os.selinux.current_mode"),
    ("selinux_policyversion", "os.selinux.policy_version"),
    ("uptime", "system_uptime.uptime"),
    ("uptime_hours", "system_uptime.hours"),
    ("bios_release_date", "dmi.bios.release_date"),
    ("bios_vendor", "dmi.bios.vendor"),
    ("bios_version", "dmi.bios.version"),
    ("boardassettag", "dmi.board.asset_tag"),
    ("boardproductname", "dmi.board.product"),
    ("boardserialnumber", "dmi.board.serial_number"),
    ("chassisassettag", "dmi.chassis.asset_tag"),
    ("chassistype", "dmi.chassis.type"),
    ("rubyplatform", "ruby.platform"),
    ("memoryfree", "memory.system.available"),
    ("swapfree", "memory.swap.available"),
    ("swapencrypted", "memory.swap.encrypted"),
    ("macosx_buildversion", "os.macosx.build"),
    ("macosx_productname", "os.macosx.product"),
    ("macosx_productversion_minor", "os.macosx.version.minor"),
    ("macosx_productversion_patch", "os.macosx.version.patch"),
    ("windows_display_version", "os.windows.display_version"),
    ("windows_edition_id", "os.windows.edition_id"),
    ("windows_installation_type", "os.windows.installation_type"),
    ("windows_product_name", "os.windows.product_name"),
    ("windows_release_id", "os.windows.release_id"),
    ("zonename", "solaris_zones.current"),
];

/// Lists the legacy facts that have a fixed name and an equal structured fact.
pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    OF_MACHINE.iter().chain(&OTHERS).map(|names| names.0)
}

pub(crate) fn is_legacy(fact: &str) -> bool {
    equal_fact(fact).is_some() || related_fact(fact).is_some()
}

/// Returns the path of the structured fact with the same value, such as `os.family`.
pub(crate) fn equal_fact(legacy: &str) -> Option<String> {
    static PATHS: LazyLock<HashMap<&str, &str>> =
        LazyLock::new(|| OTHERS.into_iter().chain(OF_MACHINE).collect());
    let listed = |name: &str| PATHS.get(name).copied();
    if let Some(path) = listed(legacy) {
        return Some(path.to_owned());
    }
    // Such as `ipaddress_eth0`. A custom fact such as `network_zone` names no interface.
    let (name, interface) = legacy.split_once('_')?;
    let member = match name {
        "fqdn" | "hostname" | "domain" => return None,
        "mtu" => name,
        _ => listed(name)?.strip_prefix("networking.")?,
    };
    let is_interface =
        interface == "lo" || interface.ends_with(|character: char| character.is_ascii_digit());
    is_interface.then(|| format!("networking.interfaces.{interface}.{member}"))
}

/// Returns the structured fact that has the same information in another form.
fn related_fact(legacy: &str) -> Option<&'static str> {
    Some(match legacy {
        "interfaces" | "dhcp_servers" => "networking.interfaces",
        "memorysize_mb" => "memory.system.total_bytes",
        "memoryfree_mb" => "memory.system.available_bytes",
        "swapsize_mb" => "memory.swap.total_bytes",
        "swapfree_mb" => "memory.swap.available_bytes",
        "sshdsakey" | "sshecdsakey" | "sshed25519key" | "sshrsakey" => "ssh",
        "xendomains" => "xen.domains",
        _ if legacy.starts_with("sshfp_") => "ssh",
        _ if legacy.starts_with("blockdevice") => "disks",
        _ if legacy.starts_with("sp_") => "system_profiler",
        _ if legacy.starts_with("ldom_domain") => "ldom",
        _ if legacy.strip_prefix("processor")?.parse::<u32>().is_ok() => "processors.models",
        _ => return None,
    })
}

/// Says what to write instead of a legacy fact. Returns `None` for any other fact.
pub(crate) fn advice(legacy: &str) -> Option<String> {
    let in_code = |path: &str| format!("$facts['{}']", path.replace('.', "']['"));
    Some(match equal_fact(legacy) {
        Some(path) => format!(
            "write `{}` in code, with `@facts` in ERB, and `%{{facts.{path}}}` in Hiera",
            in_code(&path)
        ),
        None => format!("compute it from `{}`", in_code(related_fact(legacy)?)),
    })
}
