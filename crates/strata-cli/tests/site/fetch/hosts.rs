//! Hosts from a server that gives one prepared answer, for the faults that a real one does not show on request.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpListener;
use std::thread::{self, JoinHandle};

use strata_testing::needs;

use crate::Scratch;

const HOSTS: &str = r#"[
  {"certname": "web1.example.com", "environment": "production", "trusted": {"certname": "web1.example.com"},
   "facts.apptier": "gold", "facts.os": {"family":
     "Debian"}, "facts.role": null, "facts.workers": null},
  {"certname": "db1.example.com", "environment": "production", "trusted": {"certname": "db1.example.com"},
   "facts.apptier": null, "facts.os": {"family": "RedHat"}, "facts.role": "db", "facts.workers": null}
]"#;

const SITE: &str = r#"rm -rf ~/control/*; mkdir manifests data
    echo '{version: 5, hierarchy: [{name: All, paths: ["%{::role}.yaml", "%{facts.os.family}.yaml"]}]}' >hiera.yaml
    echo 'port: 1' >data/Debian.yaml; echo 'port: 2' >data/db.yaml; echo 'port: 3' >data/web.yaml
    echo 'if false { $workers = 2 } $own = 1
        notify { "${facts.dig("AppTier")}-${workers}-${own}": }' >manifests/site.pp"#;

struct Server {
    url: String,
    request: JoinHandle<String>,
}

impl Server {
    fn with(status: u16, body: &str) -> Self {
        Self::raw(format!(
            "HTTP/1.1 {status} X\r\nConnection: close\r\nLocation: /other\r\n\r\n{body}"
        ))
    }

    fn raw(answer: String) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let request = thread::spawn(move || {
            let mut stream = BufReader::new(listener.accept().expect("a client").0);
            let mut request = String::new();
            while !request.ends_with("\r\n\r\n") {
                assert!(stream.read_line(&mut request).expect("a line") > 0);
            }
            let length = request.lines().find_map(|it| it.strip_prefix("content-length: "));
            let length = length.expect("a length").parse().expect("a number");
            stream.by_ref().take(length).read_to_string(&mut request).expect("a body");
            stream.get_mut().write_all(answer.as_bytes()).expect("the client waits");
            request
        });
        Self { url, request }
    }

    fn fetch(&self, more: &str) -> String {
        format!("strata fetch hosts --puppetdb-url {} {more}", self.url)
    }

    fn request(self) -> String {
        self.request.join().expect("a request")
    }
}

fn fetched_site() -> Scratch {
    let site = Scratch::new();
    site.run(SITE);
    site.says(0, &Server::with(200, HOSTS).fetch(""), "fetched 2 hosts");
    site
}

#[test]
fn it_asks_for_the_facts_that_the_site_reads() {
    let site = Scratch::new();
    let server = Server::with(200, HOSTS);
    site.run(&format!("{SITE}; {}", server.fetch("")));
    let request = server.request();
    assert!(request.starts_with("POST /pdb/query/v4/inventory "), "{request}");
    assert!(request.contains("gzip"), "{request}");
    let facts = r#""facts.AppTier","facts.clientcert","facts.clientversion","facts.environment","facts.os","facts.role","facts.workers"]"#;
    assert!(request.contains(&format!(r#""trusted",{facts}"#)), "{request}");

    site.says(0, "strata lookup port --node db1.example.com", "2");
    site.says(0, "strata lookup port --hosts", "web1.example.com");
    site.says(0, "strata catalog --node web1.example.com", "Notify[gold--1]");
    site.says(
        0,
        "strata lookup port --hosts --verbose",
        "2 hosts from the cache, fetched 0 minutes ago",
    );
    site.says(0, "stat -c %a ~/.cache/strata/hosts-1 ~/.cache/strata/hosts-1/*", "700\n600");
    site.run(r#"sed -i '1s/"fetched":[0-9]*/"fetched":'$(($(date +%s) - 180000))/ ~/.cache/strata/hosts-1/*"#);
    site.says(0, "strata lookup port --hosts", "the hosts were fetched 2 days ago");
}

#[test]
fn a_fact_that_was_not_fetched_is_unknown() {
    needs!("git");
    let site = fetched_site();
    site.run(r#"echo 'notify { "x": message => $facts["rack"] }' >manifests/site.pp"#);
    site.says(
        0,
        "strata catalog --node web1.example.com",
        "`strata fetch` has not asked for this fact",
    );
    site.run(r#"echo 'place: "%{facts.rack}"' >>data/Debian.yaml"#);
    site.says(1, "strata lookup place --node web1.example.com", "run `strata fetch hosts`");
    site.says(0, "strata lookup place --node web1.example.com --fact rack=a", "\"a\"");
    site.says(0, "strata lint --select syntax", "`facts.rack` is unknown");
    site.says(
        1,
        "commit; sed -i 's/rack}/rack}!/' data/Debian.yaml; strata diff",
        "`facts.rack` is unknown",
    );
    let test = "mkdir tests; echo '[{name: a, where: facts.row == 1, absent: [b]}]' >tests/a.yaml";
    site.says(1, &format!("{test}; strata test"), "the unfetched fact `row`");
    site.says(1, "strata lookup port --where 'facts.rack == \"a\"'", "run `strata fetch hosts`");
}

#[test]
fn a_level_with_an_unfetched_fact_is_never_all_clear() {
    needs!("git");
    let site = fetched_site();
    site.run(r#"sed -i 's/paths: ./&"%{facts.rack}.yaml", /' hiera.yaml; echo 'port: 4' >data/r1.yaml; commit"#);
    for edit in ["s/4/5/", "s/1/6/"] {
        site.run(&format!("git checkout -q .; sed -i '{edit}' data/*.yaml"));
        site.says(1, "strata diff", "on data that Strata cannot read");
        site.says(1, "strata diff --data-only", "on data that Strata cannot read");
    }
}

#[test]
fn names_that_cannot_be_columns_bring_whole_facts() {
    let site = Scratch::new();
    let whole = r#"[{"certname": "a", "facts": {"AppTier": "gold", "apptier": "tin", "serial": "orchid"}}]"#;
    let server = Server::with(200, whole);
    site.run(&format!(
        "{SITE}; printf '[puppetdb]\\nfacts = [\"apptier\"]' >strata.toml; {}",
        server.fetch("")
    ));
    assert!(server.request().contains(r#""trusted","facts"]"#));
    site.says(0, "strata catalog --node a; ! grep -r orchid ~/.cache", "Notify[gold--1]");
}

#[test]
fn a_bad_answer_leaves_the_old_hosts() {
    let site = fetched_site();
    let chunked =
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n13\r\n[{\"certname\": \"a\"}]\r\n";
    for (server, wanted) in [
        (Server::with(200, &HOSTS[..HOSTS.len() - 1]), "the answer is cut off"),
        (Server::raw(chunked.to_owned()), "the answer is cut off"),
        (Server::with(200, "<html>"), "is not a list of hosts"),
        (Server::with(200, "[]"), "it has no hosts"),
        (Server::with(200, r#"[{"certname": "../a"}]"#), "is not the name of a host"),
        (Server::with(302, ""), "follows no redirect"),
        (Server::with(403, "Permission denied"), "the server says: Permission denied"),
    ] {
        site.says(1, &server.fetch(""), wanted);
        site.says(0, "strata lookup port --node db1.example.com", "2");
    }
}

#[test]
fn the_next_server_is_tried_unless_the_query_is_wrong() {
    let site = Scratch::new();
    site.run(&format!(
        "{SITE}; mkdir -p ~/.puppetlabs/client-tools; echo orchid >~/.puppetlabs/token"
    ));
    let settings = |urls: [&str; 3]| {
        let json = format!(r#"{{"puppetdb": {{"server_urls": {urls:?}}}}}"#);
        format!("echo '{json}' >~/.puppetlabs/client-tools/puppetdb.conf; strata fetch hosts")
    };
    let (busy, good) = (Server::with(503, ""), Server::with(200, HOSTS));
    site.says(0, &settings(["http://127.0.0.1:1", &busy.url, &good.url]), "fetched 2 hosts");
    assert!(good.request().contains("x-authentication: orchid\r\n"));

    let (wrong, good) = (Server::with(400, "no such field"), Server::with(200, HOSTS));
    site.says(1, &settings(["http://127.0.0.1:1", &wrong.url, &good.url]), "no such field");
    let echo = Server::with(401, "bad token: orchid");
    site.expect(1, &echo.fetch(">out 2>&1"));
    site.expect(1, "grep -r orchid out ~/.cache");
}

#[test]
fn a_classifier_gives_variables_and_classes() {
    needs!("git");
    let site = fetched_site();
    site.run(
        r#"echo 'class web ($port) { notify { "web-$port": } }' >>manifests/site.pp
        cat >~/node.sh <<'END'
test "$1" = --no-environment || exit 9
printf -- '---\n:parameters: {role: web, root_pw: orchid, environment: production}\nclasses: {web: {port: "%s"}}\n' "$2"
END"#,
    );
    let classify = |arguments| {
        Server::with(200, HOSTS).fetch(&format!("--classifier \"sh $HOME/node.sh {arguments}\""))
    };
    site.says(1, &classify("--wrong"), "fails for `db1.example.com`: it ends with exit status: 9");
    site.says(0, "strata lookup port --node db1.example.com", "2");
    site.run(&format!("{}; ! grep -r orchid ~/.cache", classify("--no-environment")));
    site.says(0, "strata lookup port --node db1.example.com", "3");
    site.says(0, "strata catalog --node db1.example.com", "Notify[web-db1.example.com]");
    site.says(
        0,
        &Server::with(200, HOSTS).fetch(""),
        "the hosts lose what the classifier had said",
    );

    let whole = r#"[{"certname": "a", "environment": "production", "facts": {"os": {"family": "Debian"}}}]"#;
    site.run(
        &Server::with(200, whole)
            .fetch("--out ~/out --classifier \"sh $HOME/node.sh --no-environment\""),
    );
    site.says(0, "strata lookup port --node a --facts ~/out", "1");
    site.says(0, "strata lookup port --node a --facts ~/out --classified ~/out/.classified", "3");
    site.run("commit; echo 'if $root_pw { notify { new: } }' >>manifests/site.pp; ! grep -r orchid ~/out");
    site.says(
        4,
        "strata diff --facts ~/out --classified ~/out/.classified",
        "`root_pw` is unknown",
    );
}

#[test]
fn a_host_that_the_classifier_rejects_is_left_out() {
    let site = fetched_site();
    site.run("echo 'test $1 != db1.example.com && echo classes: []' >~/node.sh");
    let fetch = Server::with(200, HOSTS).fetch("--classifier \"sh $HOME/node.sh\"");
    site.says(0, &fetch, "Strata leaves out 1 host: db1.example.com");
    let hosts = site.run("strata hosts");
    assert!(hosts.contains("web1") && !hosts.contains("db1"), "{hosts}");
}

#[test]
fn a_secret_parameter_from_a_classifier_stays_hidden() {
    let site = fetched_site();
    site.run(
        r#"echo 'class db (Variant[String, Sensitive] $a, $b, $c) { notify { "$a": message => Sensitive($b) } }' >>manifests/site.pp
        echo 'classes: {db: {a: orchid, b: tulip, c: rose}}' >~/scope.yaml"#,
    );
    let text = site.run("strata catalog --node db1.example.com --scope ~/scope.yaml --format json");
    assert!(text.contains("rose") && !text.contains("orchid") && !text.contains("tulip"), "{text}");
}

#[test]
fn a_checkout_cannot_name_the_server() {
    let site = Scratch::new();
    site.says(
        2,
        "printf '[puppetdb]\\nurl = \"http://127.0.0.1:1\"' >strata.toml; strata fetch hosts",
        "cannot choose the server",
    );
}

#[test]
fn it_asks_for_a_fact_that_only_a_template_reads() {
    let site = Scratch::new();
    let server = Server::with(200, HOSTS);
    site.run(SITE);
    site.run("mkdir -p modules/m/templates; echo '<%= @cabinet %>' >modules/m/templates/t.erb");
    site.run(&server.fetch(""));
    assert!(server.request().contains("cabinet"));
}
