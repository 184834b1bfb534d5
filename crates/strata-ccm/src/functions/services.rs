//! `kvGet`, `registrations`.

use std::net::Ipv6Addr;

use strata_value::{Key, Map, Marks, Value};

use super::Arguments;
use crate::environment::Environment;

pub(super) fn kv_get(
    environment: &Environment<'_>,
    arguments: &Arguments<'_>,
) -> Result<Value, String> {
    arguments.expect(2, "the bucket and the key")?;
    let bucket = arguments.text(0, "the bucket")?;
    let key = arguments.text(1, "the key")?;
    for (text, what) in [(&bucket, "bucket"), (&key, "key")] {
        if text.as_str().is_empty() {
            return Err(format!("the {what} of `kvGet` is empty"));
        }
    }
    let marks = bucket.marks | key.marks;
    let found = environment.world.kv_get(bucket.as_str(), key.as_str());
    with_marks(found, marks, "kvGet")
}

pub(super) fn registrations(
    environment: &Environment<'_>,
    arguments: &Arguments<'_>,
) -> Result<Value, String> {
    arguments.expect(4, "the cluster, the protocol, the service and the address")?;
    let cluster = arguments.text(0, "the cluster")?;
    let protocol = arguments.text(1, "the protocol")?;
    let service = arguments.text(2, "the service")?;
    let ip = arguments.text(3, "the address")?;
    let marks = cluster.marks | protocol.marks | service.marks | ip.marks;
    let found = environment.world.registrations(
        cluster.as_str(),
        protocol.as_str(),
        service.as_str(),
        ip.as_str(),
    );
    with_marks(found, marks, "registrations")
}

/// Passes the marks of the arguments on to a result, or hides the reason of a failure.
fn with_marks(found: Result<Value, String>, marks: Marks, function: &str) -> Result<Value, String> {
    match found {
        Ok(value) => Ok(value.marked(marks)),
        Err(reason) if marks.is_empty() => Err(reason),
        Err(_) => {
            Err(format!("`{function}` failed; details are hidden because an argument is secret"))
        }
    }
}

pub(super) const PROMETHEUS: &str = "PrometheusFileSD";

/// Formats registrations as Prometheus `file_sd_config` targets. Returns `None` for any other
/// value.
///
/// Entries are grouped by cluster, service and protocol, and a group takes its labels from its
/// first entry. An entry needs a port and the annotation `prometheus.io/scrape: "true"`. If that
/// annotation is absent, its service or protocol must be `prometheus`.
pub(super) fn prometheus(registrations: &Value) -> Option<Result<Value, String>> {
    let entries: Option<Vec<&Map>> = registrations.as_seq()?.iter().map(Value::as_map).collect();
    let mut groups: Vec<([&str; 3], Map, Vec<Value>)> = Vec::new();
    for entry in entries? {
        let group = [text(entry, "Cluster")?, text(entry, "Service")?, text(entry, "Protocol")?];
        let address = text(entry, "Address")?;
        let port = get(entry, "Port").and_then(Value::as_f64).map_or(0, |port| port as i64);
        let annotations = get(entry, "Annotations").and_then(Value::as_map);
        if port == 0 || !is_scraped(group, annotations) {
            continue;
        }
        let host = match address.parse::<Ipv6Addr>() {
            Ok(address) => format!("[{address}]"),
            Err(_) => address.to_owned(),
        };
        let target = Value::string(format!("{host}:{port}"));
        match groups.iter_mut().find(|(known, ..)| *known == group) {
            Some((_, _, targets)) => targets.push(target),
            None => groups.push((group, labels(group, annotations), vec![target])),
        }
    }
    let groups = groups.into_iter().map(|(_, labels, targets)| {
        let members = [("labels", Value::map(labels)), ("targets", Value::list(targets))];
        Value::map(
            members.into_iter().map(|(name, value)| (Key::new(name), value)).collect::<Map>(),
        )
    });
    let json = strata_expr::value::json(&Value::list(groups.collect::<Vec<_>>()), Some(2));
    Some(json.map(Value::string))
}

fn get<'v>(map: &'v Map, name: &str) -> Option<&'v Value> {
    map.get(Key::new(name))
}

fn text<'v>(map: &'v Map, name: &str) -> Option<&'v str> {
    get(map, name)?.as_str()
}

fn is_scraped([_, service, protocol]: [&str; 3], annotations: Option<&Map>) -> bool {
    let setting = annotations.and_then(|annotations| text(annotations, "prometheus.io/scrape"));
    setting.map_or(service == "prometheus" || protocol == "prometheus", |setting| setting == "true")
}

/// Skips annotations that are not valid labels. Prometheus reserves the `__` prefix.
fn labels(group: [&str; 3], annotations: Option<&Map>) -> Map {
    let is_label = |name: &str| {
        let is_letter = |byte: u8| byte.is_ascii_alphabetic() || byte == b'_';
        name.bytes().next().is_some_and(is_letter)
            && name.bytes().all(|byte| is_letter(byte) || byte.is_ascii_digit())
            && !name.starts_with("__")
    };
    let names = ["cluster", "service", "protocol"].into_iter().zip(group);
    let mut labels: Vec<(&str, &str)> = names.collect();
    for entry in annotations.into_iter().flat_map(Map::iter) {
        if let (Some(name), Some(value)) = (entry.key.as_str(), entry.value.as_str())
            && is_label(name)
            && !value.is_empty()
        {
            labels.retain(|(known, _)| *known != name);
            labels.push((name, value));
        }
    }
    labels.into_iter().map(|(name, value)| (Key::new(name), Value::text(value))).collect()
}

#[cfg(test)]
mod tests {
    use strata_value::json;

    use super::prometheus;

    fn targets(registrations: &str) -> String {
        let registrations = json::parse(registrations).expect("JSON");
        let text = prometheus(&registrations).expect("registrations").expect("JSON");
        text.as_str().unwrap_or_default().split_whitespace().collect()
    }

    #[test]
    fn scrape_targets_are_grouped() {
        let found = targets(
            r#"[
            {"Cluster":"a","Service":"web","Protocol":"http","Address":"10.0.0.1","Port":80,
             "Annotations":{"prometheus.io/scrape":"true","zone":"z","__x":"x","no-label":"x","empty":""}},
            {"Cluster":"a","Service":"web","Protocol":"http","Address":"fd00::1","Port":81,
             "Annotations":{"prometheus.io/scrape":"true"}},
            {"Cluster":"a","Service":"web","Protocol":"http","Address":"10.0.0.3","Port":80,"Annotations":null},
            {"Cluster":"a","Service":"prometheus","Protocol":"http","Address":"10.0.0.4","Port":90,"Annotations":null},
            {"Cluster":"a","Service":"prometheus","Protocol":"http","Address":"10.0.0.5","Port":90,
             "Annotations":{"prometheus.io/scrape":"false"}},
            {"Cluster":"a","Service":"prometheus","Protocol":"http","Address":"10.0.0.6","Port":null,"Annotations":null}]"#,
        );
        assert_eq!(
            found,
            r#"[{"labels":{"cluster":"a","protocol":"http","service":"web","zone":"z"},"targets":["10.0.0.1:80","[fd00::1]:81"]},{"labels":{"cluster":"a","protocol":"http","service":"prometheus"},"targets":["10.0.0.4:90"]}]"#
        );
        assert_eq!(targets("[]"), "[]");
    }

    #[test]
    fn other_lists_have_no_such_method() {
        for other in ["[1]", r#"[{"a":1}]"#, "{}", r#""text""#] {
            assert!(prometheus(&json::parse(other).expect("JSON")).is_none(), "{other}");
        }
    }
}
