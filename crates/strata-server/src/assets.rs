//! The front end: one style sheet, one script and an icon. The program embeds them as written, with no build step.

use std::hash::{DefaultHasher, Hasher as _};
use std::sync::LazyLock;

use http::StatusCode;
use strata_codec::{Limits, yaml};
use strata_diagnostics::SourceFile;
use strata_site::records::{list, record};
use strata_value::{Key, Map, Value};

use crate::Response;

/// The name, the media type and the content of each file.
const ASSETS: [(&str, &str, &str); 3] = [
    ("icon.svg", "image/svg+xml", include_str!("../assets/icon.svg")),
    ("script.js", "text/javascript; charset=utf-8", include_str!("../assets/script.js")),
    ("style.css", "text/css; charset=utf-8", include_str!("../assets/style.css")),
];

/// Returns an address that changes with the content, so that browsers can keep it.
pub(crate) fn address(name: &str) -> String {
    static DIGEST: LazyLock<u64> = LazyLock::new(|| {
        let mut hasher = DefaultHasher::new();
        for (_, _, text) in ASSETS {
            hasher.write(text.as_bytes());
        }
        hasher.finish()
    });
    format!("/assets/{name}?{:x}", *DIGEST)
}

pub(crate) fn response(name: &str) -> Option<Response> {
    let (_, content_type, text) = ASSETS.into_iter().find(|(known, ..)| *known == name)?;
    let mut response = Response::new(StatusCode::OK, content_type, text.to_owned());
    response.is_immutable = true;
    Some(response)
}

/// `root` is the start of all addresses.
pub(crate) fn openapi(root: &str) -> Response {
    let file =
        SourceFile::without_place("openapi.yaml", include_str!("../assets/openapi.yaml").into());
    let document = yaml::read(&file, yaml::Profile::Psych, &Limits::default());
    let document = document.expect("a test reads it").value;
    let mut fields: Vec<_> = document
        .as_map()
        .into_iter()
        .flatten()
        .map(|entry| (entry.key, entry.value.clone()))
        .collect();
    if !root.is_empty() {
        fields.push((Key::new("servers"), list([record([("url", Value::string(root))])])));
    }
    Response::json(StatusCode::OK, &Value::map(Map::from_iter(fields)))
}
