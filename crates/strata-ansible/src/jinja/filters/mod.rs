//! Finds a filter or a test by its name.

mod collections;
mod json;
mod lazy;
mod numbers;
mod text;
mod yaml;

use strata_value::Value;

use super::arguments::Arguments;
use super::parse::Callee;
use super::render::Rendering;
use super::{Failure, Outcome, python, special};

/// All filters that Ansible has or redirects to a collection.
const FILTERS: &str = "abs attr b64decode b64encode basename batch bool capitalize center checksum combinations \
    combine comment commonpath count d default dict2items dictsort difference dirname e escape expanduser expandvars \
    extract fileglob filesizeformat first flatten float forceescape format from_json from_yaml from_yaml_all groupby \
    hash human_readable human_to_bytes indent int intersect items items2dict join last length list log lower mandatory \
    map max md5 min normpath password_hash path_join permutations pow pprint product quote random realpath \
    regex_escape regex_findall regex_replace regex_search reject rejectattr rekey_on_member relpath replace reverse \
    root round safe select selectattr sha1 shuffle slice sort split splitext strftime string striptags subelements sum \
    symmetric_difference ternary title to_datetime to_json to_nice_json to_nice_yaml to_uuid to_yaml tojson trim \
    truncate type_debug union unique unvault upper urldecode urlencode urlize urlsplit vault win_basename win_dirname \
    win_splitdrive wordcount wordwrap xmlattr zip zip_longest \
    cidr_merge comp_type5 gcp_kms_decrypt gcp_kms_encrypt hash_salt hwaddr ip4_hex ipaddr ipmath ipsubnet ipv4 ipv6 \
    ipwrap json_query k8s_config_resource_name network_in_network network_in_usable next_nth_usable nthhost parse_cli \
    parse_cli_textfsm parse_xml previous_nth_usable random_mac reduce_on_network slaac type5_pw vlan_parser";

const TESTS: &str = "!= < <= == > >= abs all any boolean callable change changed contains defined directory \
    divisibleby eq equalto escaped even exists failed failure false falsy file filter finished float ge greaterthan gt \
    in integer is_abs is_dir is_file is_link is_mount is_same_file isnan issubset issuperset iterable le lessthan link \
    link_exists lower lt mapping match mount nan ne none number odd reachable regex same_file sameas search sequence \
    skip skipped started string subset succeeded success successful superset test timedout true truthy undefined \
    unreachable upper uri url urn vault_encrypted vaulted_file version version_compare";

pub(super) fn short_name(name: &str) -> &str {
    name.trim_prefix("ansible.builtin.")
}

fn is_known(callee: Callee, name: &str) -> bool {
    python::is_listed(name, if callee == Callee::Test { TESTS } else { FILTERS })
}

/// Returns the error for a name that only a plug-in could supply. A name from a collection has at least two dots.
pub(super) fn missing(callee: Callee, name: &str) -> Option<String> {
    let noun = if callee == Callee::Test { "test" } else { "filter" };
    (name.matches('.').count() < 2 && !is_known(callee, name))
        .then(|| format!("Ansible has no {noun} `{name}`"))
}

impl Rendering<'_> {
    /// Applies a filter or a test. A failure is a value.
    pub(super) fn plugin(
        &self,
        callee: Callee,
        name: &str,
        subject: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Value {
        let name = short_name(name);
        let result = if !is_known(callee, name) {
            // A plug-in may accept an undefined value.
            Err(Failure::Unknown(format!("`{name}` comes from a collection or a plug-in")))
        } else if callee == Callee::Test {
            self.test(name, subject, arguments)
        } else {
            self.filter(name, subject, arguments)
        };
        self.capture(result.and_then(|value| value.ok_or_else(|| special::refuse(name, subject))))
    }

    fn filter(
        &self,
        name: &str,
        subject: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Outcome<Option<Value>> {
        let _nesting = self.evaluator.budget.enter()?;
        match name {
            "default" | "d" => return lazy::default(subject, arguments),
            "ternary" => return lazy::ternary(subject, arguments),
            "mandatory" if special::is(special::UNDEFINED, subject) => {
                return Err(Failure::error("a mandatory variable is not defined"));
            }
            "mandatory" => return Ok(arguments.bind(["msg"]).map(|_| subject.clone())),
            "type_debug" => return Ok(None),
            // The last part of a path in the repository is the same on any machine.
            "basename" if let Some(name) = special::file_name(subject) => return Ok(Some(name)),
            _ => {}
        }
        special::raise(subject)?;
        arguments.raise()?;
        match name {
            "random" | "shuffle" => Err(Failure::Unknown(format!("`{name}` is random"))),
            "map" => self.map(subject, arguments),
            "select" | "reject" | "selectattr" | "rejectattr" => {
                self.select(name, subject, arguments)
            }
            "extract" => self.extract(subject, arguments),
            "length" | "count" | "list" | "first" | "last" | "reverse" if arguments.is_empty() => {
                self.of_elements(name, subject)
            }
            "dict2items" => self.dict2items(subject, arguments),
            "join" | "sort" | "unique" | "min" | "max" | "sum" => {
                self.by_attribute(name, subject, arguments)
            }
            _ => arguments.with_resolved(self.evaluator, subject, &|subject, arguments| {
                self.of_data(name, subject, arguments)
            }),
        }
    }

    /// Applies a filter that needs all of its input.
    fn of_data(&self, name: &str, subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
        match name {
            "bool" | "int" | "float" | "abs" | "round" | "human_to_bytes" => {
                numbers::apply(name, subject, arguments)
            }
            "combine" | "flatten" | "items2dict" | "dictsort" | "zip" | "product" | "union"
            | "intersect" | "difference" => collections::apply(name, subject, arguments),
            "to_json" | "to_nice_json" | "tojson" => json::write(name, subject, arguments),
            "from_json" if arguments.is_empty() => json::read(subject.as_str()?),
            "to_yaml" | "to_nice_yaml" => yaml::write(name, subject, arguments),
            "from_yaml" if arguments.is_empty() => yaml::read(subject.as_str()?),
            _ if !python::is_data(subject) => None,
            "regex_replace" => self.regex_replace(&python::text(subject)?, arguments),
            "regex_search" => self.regex_search(&python::text(subject)?, arguments),
            "regex_findall" => self.regex_findall(&python::text(subject)?, arguments),
            _ => text::apply(name, subject, arguments),
        }
    }
}
