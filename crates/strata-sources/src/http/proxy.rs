//! Selects a proxy from environment variables.
//!
//! The rules follow curl(1) and Go's `golang.org/x/net/http/httpproxy`. As in curl, lowercase
//! variables win, `localhost` is not special, and a leading dot in `NO_PROXY` is ignored. As in Go,
//! a `NO_PROXY` entry may have a port, and `HTTP_PROXY` is honored except under CGI, where a
//! request header can set it.

use std::net::IpAddr;

use ipnet::IpNet;
use url::Url;

use super::failure::HttpFailure;

pub(super) struct Proxy {
    pub url: Url,
    pub variable: &'static str,
}

impl Proxy {
    /// The same proxy without its credentials, if it has any.
    pub(super) fn anonymous(&self) -> Option<Self> {
        let url = Url::parse(&self.redacted()).ok().filter(|_| !self.url.username().is_empty())?;
        Some(Self { url, variable: self.variable })
    }

    pub(super) fn redacted(&self) -> String {
        let host = self.url.host_str().unwrap_or_default();
        let port = self.url.port().map_or_default(|port| format!(":{port}"));
        format!("{}://{host}{port}", self.url.scheme())
    }
}

pub(super) fn proxy(
    url: &Url,
    variable: impl Fn(&str) -> Option<String>,
) -> Result<Option<Proxy>, HttpFailure> {
    let text = |name: &&'static str| Some((*name, variable(name).filter(|text| !text.is_empty())?));
    let is_cgi = variable("REQUEST_METHOD").is_some();
    let names: &[&'static str] = match url.scheme() {
        "https" => &["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"],
        _ if is_cgi => &["http_proxy", "all_proxy", "ALL_PROXY"],
        _ => &["http_proxy", "HTTP_PROXY", "all_proxy", "ALL_PROXY"],
    };
    let Some((variable, address)) = names.iter().find_map(text) else { return Ok(None) };
    let exceptions = ["no_proxy", "NO_PROXY"].iter().find_map(text);
    if exceptions.is_some_and(|(_, list)| is_exception(&list, url)) {
        return Ok(None);
    }
    Ok(Some(Proxy { url: parse(&address, variable)?, variable }))
}

/// The scheme defaults to `http`. `socks` means SOCKS 5 with names resolved by the proxy.
fn parse(text: &str, variable: &'static str) -> Result<Url, HttpFailure> {
    let (scheme, rest) = text.trim().split_once("://").unwrap_or(("http", text.trim()));
    let scheme = match scheme.to_ascii_lowercase().as_str() {
        "http" => "http",
        "https" => "https",
        "socks5" => "socks5",
        "socks5h" | "socks" => "socks5h",
        _ => return Err(HttpFailure::BadProxy { variable }),
    };
    Url::parse(&format!("{scheme}://{rest}"))
        .ok()
        // reqwest would connect directly instead of using a proxy that hyper cannot parse.
        .filter(|url| url.has_host() && url.as_str().parse::<hyper::Uri>().is_ok())
        .ok_or(HttpFailure::BadProxy { variable })
}

fn is_exception(list: &str, url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default().trim_end_matches('.');
    let address = host.trim_matches(['[', ']']).parse::<IpAddr>().ok();
    let matches = |entry: &str| {
        if entry == "*" {
            return true;
        }
        if entry.contains('/') {
            return match (entry.parse::<IpNet>(), address) {
                (Ok(network), Some(address)) => network.contains(&address),
                _ => false,
            };
        }
        let (name, port) = split_port(entry);
        if port.is_some_and(|port| url.port_or_known_default() != Some(port)) {
            return false;
        }
        let Some(name) = canonical(name) else { return false };
        host.strip_suffix(name.as_str())
            .is_some_and(|rest| rest.is_empty() || rest.ends_with('.') && address.is_none())
    };
    list.split([',', ' ', '\t']).filter(|entry| !entry.is_empty()).any(matches)
}

/// Splits `host:80` and `[::1]:80`, but not `::1`.
fn split_port(entry: &str) -> (&str, Option<u16>) {
    match entry.rsplit_once(':') {
        Some((name, port)) if !name.contains(':') || name.ends_with(']') => {
            port.parse().map_or((entry, None), |port| (name, Some(port)))
        }
        _ => (entry, None),
    }
}

/// Normalizes a host as URLs do, to lowercase ASCII.
fn canonical(name: &str) -> Option<String> {
    let name = name.trim_prefix('*').trim_matches('.');
    if name.contains(['/', '?', '#', '@', '\\']) {
        return None;
    }
    let is_bare_ipv6 = name.contains(':') && !name.starts_with('[');
    let host = if is_bare_ipv6 { format!("[{name}]") } else { name.to_owned() };
    Some(Url::parse(&format!("http://{host}/")).ok()?.host_str()?.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the selected proxy as `VARIABLE ADDRESS`.
    fn found(environment: &[&str], url: &str) -> String {
        let variable = |name: &str| {
            let value =
                environment.iter().find_map(|line| line.strip_prefix(name)?.strip_prefix('='));
            value.map(str::to_owned)
        };
        match proxy(&Url::parse(url).unwrap(), variable) {
            Ok(Some(proxy)) => {
                format!("{} {}", proxy.variable, proxy.redacted())
            }
            Ok(None) => "none".to_owned(),
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn scheme_variable_wins_over_all_proxy() {
        let both = ["HTTP_PROXY=plain:1", "https_proxy=http://safe:2", "ALL_PROXY=socks://any:3"];
        assert_eq!(found(&both, "http://h/"), "HTTP_PROXY http://plain:1");
        assert_eq!(found(&both, "https://h/"), "https_proxy http://safe:2");
        assert_eq!(found(&both[1..], "http://h/"), "ALL_PROXY socks5h://any:3");
        assert_eq!(found(&both[..1], "https://h/"), "none");
        assert_eq!(found(&["http_proxy=", "HTTP_PROXY=a:1"], "http://h/"), "HTTP_PROXY http://a:1");
        assert_eq!(
            found(&["HTTP_PROXY=a:1", "http_proxy=b:1"], "http://h/"),
            "http_proxy http://b:1"
        );
    }

    #[test]
    fn ignores_uppercase_http_proxy_under_cgi() {
        let cgi = ["REQUEST_METHOD=GET", "HTTP_PROXY=evil:1", "HTTPS_PROXY=ours:1"];
        assert_eq!(found(&cgi, "http://h/"), "none");
        assert_eq!(found(&cgi, "https://h/"), "HTTPS_PROXY http://ours:1");
    }

    #[test]
    fn invalid_proxy_error_hides_the_password() {
        for value in [
            "quic://me:secret@proxy",
            "http://me:secret@",
            "http://me:secret@a b",
            "socks5://me:secret@{a}",
        ] {
            let message = found(&[&format!("http_proxy={value}")], "http://h/");
            assert!(message.contains("`http_proxy`") && !message.contains("secret"), "{message}");
        }
    }

    #[test]
    fn no_proxy_lists_hosts_domains_ports_and_networks() {
        for (list, url, is_direct) in [
            ("intranet.example, 127.0.0.1", "http://127.0.0.1:8080/", true),
            ("a.example b.example", "http://b.example/", true),
            ("a.example,*", "http://b.example/", true),
            ("example.com", "http://example.com/", true),
            ("example.com", "http://www.EXAMPLE.com/", true),
            ("example.com", "http://myexample.com/", false),
            ("example.com", "http://example.com.evil/", false),
            (".example.com", "http://example.com/", true),
            ("*.example.com", "http://www.example.com/", true),
            ("example.com.", "http://example.com/", true),
            ("example.com", "http://example.com./", true),
            ("bücher.example", "http://xn--bcher-kva.example/", true),
            ("example.com:8080", "http://example.com:8080/", true),
            ("example.com:8080", "http://example.com/", false),
            ("example.com:443", "https://example.com/", true),
            ("10.0.0.0/8", "http://10.1.2.3/", true),
            ("10.0.0.0/8", "http://11.1.2.3/", false),
            ("10.0.0.0/8", "http://10.example/", false),
            ("10.9.9.9/8", "http://10.1.2.3/", true),
            // curl and Go ignore a network with a leading zero.
            ("010.9.9.9/8", "http://10.1.2.3/", false),
            ("0.0.0.0/0", "http://192.0.2.1/", true),
            ("10.1.2.3/32", "http://10.1.2.3/", true),
            ("10.1.2.3/33", "http://10.1.2.3/", false),
            ("10.1/16", "http://10.1.2.3/", false),
            ("::/0", "http://10.1.2.3/", false),
            ("0.0.0.0/0", "http://[::1]/", false),
            ("fd00::/8", "http://[fc00::7]/", false),
            ("0.0.1", "http://127.0.0.1/", false),
            ("::1", "http://[::1]/", true),
            ("[::1]:80", "http://[::1]/", true),
            ("[::1]:81", "http://[::1]/", false),
            ("fd00::/8", "http://[fd00::7]:8080/", true),
            ("", "http://localhost/", false),
        ] {
            let found =
                found(&["http_proxy=p:1", "https_proxy=p:1", &format!("NO_PROXY={list}")], url);
            assert_eq!(found == "none", is_direct, "{list}: {url}: {found}");
        }
    }
}
