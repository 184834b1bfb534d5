//! Resolves the `source` of a module call.

/// Returns the source's directory relative to the root module, which is `.`.
///
/// `source` is relative to `caller` and uses `/` as its separator. It may contain `..`, but must
/// stay inside the root module's directory.
pub(super) fn directory(source: &str, caller: &str) -> Result<String, &'static str> {
    if source.is_empty() {
        return Err("it is empty");
    }
    if source.starts_with('/') {
        return Err("it is an absolute path");
    }
    let mut parts: Vec<&str> = caller.split('/').filter(|part| *part != ".").collect();
    for part in source.split('/') {
        match part {
            "" => return Err("it has an empty component"),
            ".." if parts.pop().is_none() => {
                return Err("it is outside the root module's directory");
            }
            "." | ".." => {}
            part => parts.push(part),
        }
    }
    Ok(if parts.is_empty() { ".".to_owned() } else { parts.join("/") })
}

#[cfg(test)]
mod tests {
    use super::directory;

    #[test]
    fn sources_are_relative_to_the_caller() {
        for (source, caller, expected) in [
            ("modules/web", ".", "modules/web"),
            ("./modules/web", ".", "modules/web"),
            ("../db", "modules/web", "modules/db"),
            ("../../shared", "modules/web", "shared"),
            ("inner", "modules/web", "modules/web/inner"),
            ("..", "modules", "."),
            (".", "modules", "modules"),
        ] {
            assert_eq!(directory(source, caller).as_deref(), Ok(expected), "{source} in {caller}");
        }
    }

    #[test]
    fn sources_stay_within_the_root_module() {
        for (source, caller) in
            [("..", "."), ("../x", "."), ("a/../../x", "."), ("../../x", "modules")]
        {
            let error = directory(source, caller).expect_err(source);
            assert_eq!(error, "it is outside the root module's directory", "{source}");
        }
        for source in ["", "/srv/modules", "modules//web", "modules/web/"] {
            assert!(directory(source, ".").is_err(), "{source}");
        }
    }
}
