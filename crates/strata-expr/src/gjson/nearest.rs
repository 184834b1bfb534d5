//! Suggestions for paths that find nothing.

use strata_diagnostics::did_you_mean;
use strata_value::Value;

use super::Path;

impl Path {
    /// Returns the path with its first unknown key replaced by a similar existing key.
    ///
    /// Checks only the leading plain keys, up to the first wildcard, query or modifier.
    pub fn nearest(&self, root: &Value) -> Option<String> {
        let text = self.as_str();
        let (mut map, mut start) = (root.as_map()?, 0);
        loop {
            let rest = &text[start..];
            let name =
                &rest[..rest.find(['.', '|', '#', '@', '\\', '*', '?']).unwrap_or(rest.len())];
            let end = start + name.len();
            let Some(found) = map.iter().find(|entry| entry.key.as_str() == Some(name)) else {
                let close = did_you_mean(name, map.iter().filter_map(|entry| entry.key.as_str()))?;
                return Some(format!("{}{close}{}", &text[..start], &text[end..]));
            };
            map = found.value.as_map()?;
            start = end + usize::from(text[end..].starts_with('.'));
            if start == end {
                return None;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use strata_value::json;

    use super::Path;

    #[test]
    fn suggests_a_similar_key() {
        let data = json::parse(r#"{"web": {"port": 80, "hosts": []}}"#).expect("JSON");
        for (path, expected) in [
            ("web.prot", Some("web.port")),
            ("wbe.port", Some("web.port")),
            ("web.hsots.#", Some("web.hosts.#")),
            ("web.nosuch", None),
            ("web.port.x", None),
            ("web|x", None),
            ("", None),
        ] {
            let found = Path::parse(path).expect("a path").nearest(&data);
            assert_eq!(found.as_deref(), expected, "{path}");
        }
    }
}
