//! Reads `environment.conf` as `Puppet::Settings::ConfigFile` and `EnvironmentConf` do.

use strata_diagnostics::without_bom;

/// The settings of Puppet 7.23, which a value can name as `$name`.
const SETTING_NAMES: &str = include_str!("setting_names.txt");

/// The settings in an `environment.conf`.
///
/// A file that Puppet refuses still gives the settings that its author meant, so lookups go on.
///
/// ```
/// let conf = strata_hiera::EnvironmentConf::parse("manifest = 'site.pp'\n; no comment\n");
/// assert_eq!(conf.get("manifest"), Some("site.pp"));
/// assert_eq!(conf.refusal().map(|(line, _)| line), Some(2));
/// ```
#[derive(Debug, Default)]
pub struct EnvironmentConf<'t> {
    settings: Vec<(&'t str, &'t str)>,
    refusal: Option<(usize, &'static str)>,
}

/// The error says why Puppet refuses a line.
type Accepted<T> = Result<T, &'static str>;

impl<'t> EnvironmentConf<'t> {
    /// Reads the text of a file.
    pub fn parse(text: &'t str) -> Self {
        let mut conf = Self::default();
        if text.starts_with('\u{feff}') {
            conf.refusal = Some((1, "the file starts with a byte order mark"));
        }
        let mut section = "main";
        for (at, line) in without_bom(text).lines().enumerate() {
            let line = line.trim_ascii();
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            if let Some(name) = section_name(line) {
                section = name;
            } else if let Err(reason) = conf.add_setting(line, section) {
                conf.refusal.get_or_insert((at + 1, reason));
            }
        }
        conf
    }

    /// Returns the value of a setting. As in Puppet, a `#` after it is part of it.
    pub fn get(&self, name: &str) -> Option<&'t str> {
        self.settings.iter().find(|(own, _)| *own == name).map(|(_, value)| *value)
    }

    /// Returns the first line for which Puppet refuses the whole environment, and the reason.
    pub const fn refusal(&self) -> Option<(usize, &'static str)> {
        self.refusal
    }

    fn add_setting(&mut self, line: &'t str, section: &str) -> Accepted<()> {
        let (name, written) = name_and_value(line).ok_or("expected `name = value`")?;
        let unquoted = unquoted(written);
        let value = without_file_options(unquoted);
        // The first setting of a name wins. Puppet parses the others, and other sections, but ignores them.
        if section != "main" || self.get(name).is_some() {
            return value.map(drop);
        }
        self.settings.push((name, value.unwrap_or(unquoted)));
        check_value(name, written, value?)
    }
}

fn check_value(name: &str, written: &str, value: &str) -> Accepted<()> {
    let is_boolean = written.eq_ignore_ascii_case("true") || written.eq_ignore_ascii_case("false");
    match name {
        "modulepath" if is_boolean => Err("expected a list of directories"),
        "modulepath" | "manifest" | "config_version" => check_references(name, value),
        "environment_timeout" if !is_timeout(value) => {
            Err("expected `unlimited` or a time such as `5m`, with nothing after it")
        }
        "rich_data" | "static_catalogs" if !is_boolean && !matches!(value, "true" | "false") => {
            Err("expected `true` or `false`, with nothing after it")
        }
        _ => Ok(()),
    }
}

fn check_references(own_name: &str, value: &str) -> Accepted<()> {
    for rest in value.split('$').skip(1) {
        let name = rest.split(|it| !is_in_word(it)).next().unwrap_or_default();
        if name == own_name {
            return Err("the setting refers to itself");
        }
        if !name.is_empty() && !SETTING_NAMES.split_whitespace().any(|it| it == name) {
            return Err("the name after `$` is not a setting of Puppet");
        }
    }
    Ok(())
}

fn section_name(line: &str) -> Option<&str> {
    line.strip_circumfix('[', ']').filter(|name| is_word(name))
}

fn name_and_value(text: &str) -> Option<(&str, &str)> {
    let (name, value) = text.split_once('=')?;
    is_word(name.trim_ascii()).then_some((name.trim_ascii(), value.trim_ascii()))
}

/// Puppet drops one quote at each end, whether or not they match.
fn unquoted(value: &str) -> &str {
    let value = value.trim_prefix(['"', '\'']);
    value.trim_suffix(['"', '\'']).trim_ascii_end()
}

/// Puppet takes any braces for options such as `{mode = 750}`, even those of `${name}`.
fn without_file_options(value: &str) -> Accepted<&str> {
    let Some((before, rest)) = value.split_once('{') else { return Ok(value) };
    let Some((options, after)) = rest.split_once('}').filter(|it| !it.0.is_empty()) else {
        return Ok(value);
    };
    for option in options.split_terminator(',') {
        match name_and_value(option) {
            Some(("owner" | "group", name)) if is_word(name) => {}
            Some(("mode", mode)) if is_number(mode) => {}
            _ => return Err("braces may hold only `owner`, `group` and `mode`"),
        }
    }
    Ok(if after.is_empty() { before.trim_ascii_end() } else { value })
}

fn is_timeout(value: &str) -> bool {
    value == "unlimited" || is_number(value.trim_suffix(['y', 'd', 'h', 'm', 's']))
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_word(text: &str) -> bool {
    !text.is_empty() && text.chars().all(is_in_word)
}

fn is_in_word(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

#[cfg(test)]
mod tests {
    use super::EnvironmentConf;

    #[test]
    fn it_refuses_what_puppet_refuses() {
        for text in [
            "\u{feff}modulepath = s",
            "; c",
            "[x] # c",
            "[x]\nfoo",
            "environment_timeout = 0 # c",
            "rich_data = x",
            "modulepath = true",
            "modulepath = $nope",
            "modulepath = s:$modulepath",
            "modulepath = s:${basemodulepath}",
            "config_version = /bin/echo $nope",
        ] {
            assert!(EnvironmentConf::parse(text).refusal().is_some(), "{text}");
        }
    }

    #[test]
    fn it_reads_what_puppet_reads() {
        for (text, expected) in [
            ("[x]\nmodulepath = s", None),
            ("#a\rmodulepath = s", None),
            ("[main]\nmodulepath = s\nmodulepath = t", Some("s")),
            ("modulepath = s # c", Some("s # c")),
            ("modulepath = s {mode=7}", Some("s")),
            ("modulepath = a/$environment", Some("a/$environment")),
            ("modulepath='s'\r\nrich_data = TRUE\nenvironment_timeout=5m", Some("s")),
        ] {
            let conf = EnvironmentConf::parse(text);
            assert_eq!((conf.get("modulepath"), conf.refusal()), (expected, None), "{text}");
        }
    }
}
