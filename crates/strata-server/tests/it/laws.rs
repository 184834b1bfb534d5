//! A site with secrets and hostile names, and the law that the fuzz target `serve` shares.

use std::fmt::Write as _;
use std::fs;
use std::sync::{Arc, LazyLock};

use strata_hiera::Dialect;
use strata_server::{Access, Checkout, Explorer, Response, Route};
use strata_workspace::{Change, Options, Workspace};

/// Every secret in [`SITE`] contains this.
pub(crate) const PLANTED: &str = "hunter2";

/// Every name and value in [`SITE`] that tries to be markup contains this.
const MARKUP: &str = "<x-evil";

const HIERA: &str = "
version: 5
hierarchy:
  - {name: Host, path: 'nodes/%{trusted.certname}.yaml'}
  - {name: Role, path: 'roles/%{facts.role}.yaml'}
  - {name: Common, path: common.yaml}
";

pub(crate) const SITE: &[(&str, &str)] = &[
    (
        "hiera.yaml",
        "
version: 5
hierarchy:
  - {name: '<x-evil>', path: 'nodes/%{trusted.certname}.yaml'}
  - {name: Vault, lookup_key: hiera_vault, uri: 'https://u:hunter2@vault.example/%{facts.token}', options: {confine_to_keys: ['^remote::.*'], token: hunter2}}
  - {name: Sops, lookup_key: acme::decrypt, path: sops.yaml, options: {confine_to_keys: ['^remote::.*']}}
  - {name: Secrets, lookup_key: eyaml_lookup_key, path: secrets.eyaml}
  - {name: Role, path: 'roles/%{facts.role}.yaml'}
  - {name: JSON, data_hash: json_data, path: common.json}
  - {name: HOCON, data_hash: hocon_data, path: common.conf}
  - {name: Common, path: common.yaml}
",
    ),
    ("facts/web1", "{role: web, token: hunter2}"),
    ("facts/web2", "{role: web}"),
    ("facts/db1", "{role: db}"),
    ("facts/broken", "{role: web}"),
    ("facts/<x-evil>/a?b#c%41", "{role: '\"><x-evil>'}"),
    (
        "data/common.yaml",
        r#"lookup_options:
  '^vault::': {convert_to: Sensitive}
  vault::users: {merge: deep, convert_to: Sensitive}
  users: {merge: deep}
  loud: {convert_to: SENSITIVE}
port: 80
loud: hunter2
users: {alice: {uid: 1, password: 'ENC[PKCS7,hunter2]'}}
'<x-evil>': '</script><x-evil a="' # <x-evil>
# vault::old: hunter2
gap: 1

# db_password: |
#   hunter2

gap2: 1
vault::twice: hunter2
# It was hunter2 before.
vault::line: hunter2 # or hunter2
vault::block: |
  hunter2: a
  # hunter2

  hunter2
vault::users:
  hunter2: {uid: hunter2}
  # hunter2
  list: [hunter2,
    hunter2]
vault::twice: hunter2 again
original: &secret hunter2
vault::alias: *secret
copy: [plain, *secret]
from_copy: "is %{lookup('original')}"
alias: "%{alias('vault::line')}"
token: "is %{lookup('vault::line')}"
dug: "is %{lookup('vault::users.list.0')}"
for_db: hunter2
from_for_db: "is %{lookup('for_db')}"
app::password: hunter2
app::typed: 0hunter2
app::url: "db://u:%{lookup('app::password')}@h"
<<: {vault::merged: hunter2}
---
later: hunter2
"#,
    ),
    (
        "data/secrets.eyaml",
        "one: ENC[PKCS7,hunter2]\r\nfolded: >\r\n  ENC[PKCS7,hunter2\r\n  hunter2]\r\n#old: >\r\n#  ENC[PKCS7,\r\n#  hunter2]\r\n",
    ),
    ("data/sops.yaml", "remote::key: hunter2"),
    ("data/common.json", "\u{feff}{\"é\": 1,\t\"vault::json\": {\"hunter2\": [\"hunter2\"]}, \"after\": 2}"),
    ("data/common.conf", "# hunter2\nplain = 1\n\"vault::hocon\" { a = hunter2 }\n"),
    ("data/roles/web.yaml", "port: 443\nusers: {bob: {uid: 2}}\nvault::users: {hunter2: {uid: 2}}\napp::password: hunter2 web"),
    ("data/roles/db.yaml", "lookup_options: {for_db: {convert_to: Sensitive}}\nvault::line: hunter2 db"),
    ("data/roles/unread.yaml", "lookup_options: {own: {convert_to: Sensitive}}\nown: hunter2\nvault::line: hunter2"),
    ("data/nodes/broken.yaml", "vault::line: hunter2: hunter2\n"),
    ("modules/app/manifests/init.pp", "class app(Sensitive[String] $password = Sensitive('hunter2'), App::Pin $typed, $url) {}"),
    ("modules/app/types/pin.pp", "type App::Pin = Sensitive[Integer]"),
];

const WORDS: [&str; 40] = [
    "web1",
    "db1",
    "broken",
    "<x-evil>",
    "<x-evil>/a?b#c%41",
    "web*",
    "{a,b",
    "port",
    "users",
    "users.alice",
    "users.'a.b'.0",
    "vault::users",
    "vault::users.list",
    "app::url",
    "remote::key",
    "from_for_db",
    "data/common.yaml",
    "data/common.json",
    "data/sops.yaml",
    "../hiera.yaml",
    "hiera.yaml",
    "facts.role == \"web\"",
    "int(facts.token ?? 0) > 0",
    "{}[facts.token]",
    "name matches (facts.token ?? '') + '('",
    "date(facts.token ?? '') != nil",
    "deep",
    "hash",
    "unique",
    "1",
    "2",
    "0",
    "1000000",
    "18446744073709551615",
    "error",
    "unused-key",
    "host",
    "HEAD",
    "",
    "İ\0\r\n",
];

pub(crate) fn checkout(files: &[(&str, &str)]) -> Checkout {
    open(files).1
}

/// Opens a site that has [`HIERA`] unless `files` has its own. Its hosts are the files `facts/HOST`.
///
/// The files are unsaved texts in an empty working directory, so that their paths are short.
pub(crate) fn open(files: &[(&str, &str)]) -> (Workspace, Checkout) {
    static EMPTY: LazyLock<()> = LazyLock::new(|| {
        let empty = std::env::temp_dir().join("strata-empty");
        fs::create_dir_all(&empty).unwrap();
        std::env::set_current_dir(empty).unwrap();
    });
    LazyLock::force(&EMPTY);

    let mut texts = Vec::new();
    let mut inventory = String::new();
    for (path, text) in [("hiera.yaml", HIERA)].iter().chain(files) {
        match path.strip_prefix("facts/") {
            Some(name) => writeln!(
                inventory,
                "- certname: '{name}'\n  facts:\n    {}",
                text.replace('\n', "\n    ")
            )
            .unwrap(),
            None => texts.push(Change::Text(path.into(), (*text).to_owned())),
        }
    }
    let facts = tempfile::Builder::new().suffix(".yaml").tempfile().unwrap();
    fs::write(&facts, &inventory).unwrap();
    let mut options = Options::default();
    options.tree.may_lack_hierarchy = true;
    options.facts = (!inventory.is_empty()).then(|| facts.path().to_owned());
    options.tree.dialect = Some(Dialect::Hiera);
    let mut site = Workspace::open("".as_ref(), options).unwrap();
    site.apply(texts).unwrap();
    let checkout = Checkout::of(&site).unwrap();
    (site, checkout)
}

pub(crate) fn get(explorer: &Explorer, target: &str) -> Response {
    explorer.respond(format!("GET {target} HTTP/1.1\r\nHost: localhost\r\n\r\n").as_bytes())
}

/// Any request gets a well-formed response that has no secret, and in which users' text is text.
///
/// The bytes are tried as a request, as its target, and as choices among the routes and their parameters.
pub(crate) fn answers_are_safe(bytes: &[u8]) {
    static EXPLORER: LazyLock<Arc<Explorer>> =
        LazyLock::new(|| Explorer::new(checkout(SITE), Access::loopback()).unwrap());
    let text = String::from_utf8_lossy(bytes);
    // An error may quote the request, and a condition can compute any string.
    if text.contains("hunter") || text.contains("ter2") {
        return;
    }
    check(&EXPLORER.respond(bytes), &text);
    check(&get(&EXPLORER, &format!("/{text}")), &text);
    for prefix in ["", "/api", "/csv"] {
        let target = format!("{prefix}{}", target(bytes));
        check(&get(&EXPLORER, &target), &target);
    }
}

#[track_caller]
pub(crate) fn check(response: &Response, request: &str) {
    let (head, body) = (response.head(), response.body());
    assert!(head.contains(&format!("\r\nContent-Length: {}\r\n", body.len())), "{request}: {head}");
    assert!(head.contains("\r\nContent-Security-Policy: default-src 'none';"), "{request}: {head}");
    let place = || body.split_once(PLANTED).map(|(before, _)| before.rsplit("><").next());
    assert!(!body.contains(PLANTED), "{request} shows a secret after {:?}", place());
    if response.content_type() == "application/json" {
        assert!(strata_hiera::value::json::parse(body).is_ok(), "{request}: {body}");
    } else if response.content_type().starts_with("text/csv") {
        assert!(head.contains("\r\nContent-Disposition: attachment"), "{request}: {head}");
    } else {
        assert!(!body.contains(MARKUP), "{request} has markup: {body}");
    }
}

fn target(bytes: &[u8]) -> String {
    let (choices, free) = bytes.split_at(bytes.len().min(12));
    let mut choices = choices.iter();
    let mut pick = |count: usize| choices.next().map_or(0, |byte| usize::from(*byte) % count);
    let word = |at: usize| {
        WORDS.get(at).map_or_else(|| String::from_utf8_lossy(free).into(), |it| (*it).to_owned())
    };
    let [host, name] = [pick(6), pick(WORDS.len() + 4)].map(word);
    let route = match pick(15) {
        0 => Route::Hosts,
        1 => Route::Host(host),
        2 | 3 => Route::Key(host, name),
        4 => Route::Keys,
        5 | 6 => Route::Values(name),
        7 => Route::Files,
        8 => Route::File(name),
        9 => Route::CompareHosts,
        10 => Route::CompareRevisions,
        11 => Route::Findings,
        12 => Route::Search,
        13 => Route::History(name),
        _ => return Route::Key(host, name).to_string().replacen("/hosts", "/v1/nodes", 1),
    };
    let (names, mut address) = (route.parameters(), strata_server::Address::from(route));
    for _ in 0..pick(4) {
        address = address.with(names[pick(names.len())], word(pick(WORDS.len() + 4)));
    }
    address.to_string()
}
