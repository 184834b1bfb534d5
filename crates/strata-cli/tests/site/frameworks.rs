//! What Helm, Spring, ASP.NET, node-config and `sops` read and refuse. `tools/laws` compares more with the first four.

use crate::Scratch;

const GATE: &str = "strata diff --fail-on errors";
const RESET: &str = "git reset -q --hard; git clean -fdq";

const CHART: &str = "put Chart.yaml 'name: shop'
    put values.yaml 'replicas: 1' 'image: {name: shop, tag: a}' 'tls: no'
    put values-live.yaml 'replicas: 3'";

const SPRING: &str = "put application.yml 'spring.url: jdbc://${db.host}:${db.port:5432}' 'db.host: base' 'hosts: [a, b]'
    put application-prod.properties db.host=cellar";

/// Makes a repository of the files that `script` writes.
fn repository(programs: &[&str], script: &str) -> Option<Scratch> {
    let site = Scratch::with(&[&["git"], programs].concat())?;
    site.run(&format!("rm -rf ./* ./.[a-z]*\n{script}\ncommit"));
    Some(site)
}

impl Scratch {
    /// Checks that the gate stops a change, and that `lint` has the same reason.
    #[track_caller]
    fn refuses(&self, change: &str, reason: &str) {
        self.says(4, &format!("{RESET}; {change}; {GATE}"), reason);
        self.says(4, "strata lint --fail-on errors", reason);
    }

    #[track_caller]
    fn accepts(&self, change: &str) {
        self.expect(0, &format!("{RESET}; {change}; {GATE}; strata lint --fail-on errors"));
    }
}

#[test]
fn a_chart_has_the_values_of_helm() {
    let Some(site) = repository(&[], CHART) else { return };
    let all = "strata lookup --all --environment live --json --quiet";
    for (live, wanted) in [
        ("'mode: 0755' 'on: y'", r#""tls":false,"mode":493,"true":true}"#),
        (
            "'image: {tag: null}' 'extra: null'",
            r#""image":{"name":"shop"},"tls":false,"extra":null"#,
        ),
        ("'image: null' --- 'image: {tag: b}'", r#""image":{"name":"shop","tag":"b"}"#),
        ("'a: &a {n1: 1}' 'b: {n1: 5, <<: *a}'", r#""b":{"n1":1}"#),
    ] {
        site.says(0, &format!("put values-live.yaml {live}; {all}"), wanted);
    }
    site.refuses("put values-live.yaml 'a: {<<: 1}'", "`<<` needs a map");
    site.refuses("put values-live.yaml 'a: [b?c]'", "cannot have a `?`");
}

#[test]
fn a_schema_names_the_line_that_won() {
    let schema =
        r#"{"required": ["replicas", "host"], "properties": {"replicas": {"maximum": 5}}}"#;
    let script =
        format!("{CHART}; echo 'host: a' >>values-live.yaml; put values.schema.json '{schema}'");
    let Some(site) = repository(&[], &script) else { return };
    site.accepts("sed -i s/3/4/ values-live.yaml; sed -i s/1/2/ values.yaml");
    site.refuses("sed -i s/3/9/ values-live.yaml", "values-live.yaml:1");
    site.says(0, "strata lookup replicas --environment live", "9");
    site.refuses("sed -i s/3/null/ values-live.yaml", "`replicas` is required");
    site.refuses("sed -i s/5/2/ values.schema.json", "greater than the maximum of 2");
    site.refuses("put values-new.yaml 'replicas: 2'", "`host` is required");
    // Something else may cure an old error.
    site.expect(0, &format!("commit; echo 'more: 1' >>values-new.yaml; {GATE}"));
}

#[test]
fn a_named_schema_fetches_nothing() {
    let script = r#"put base.yaml 'port: 80'; put live.yaml 'db: 1'
        put schema.json '{"properties": {"port": {"type": "integer"}, "db": {"$ref": "http://127.0.0.1:1/db.json"}}}'
        put strata.toml '[[settings]]' 'name = "live"' 'files = ["base.yaml", "live.yaml"]' 'schema = "schema.json"'"#;
    let Some(site) = repository(&[], script) else { return };
    site.refuses("put live.yaml 'port: http'", "`port` does not fit the schema");
    site.says(4, "strata lint", "not checked against `http://127.0.0.1:1/db.json`");
}

#[test]
fn a_guess_does_not_choose_between_two_readings() {
    let script = format!(
        "{CHART}; put values-live-canary.yaml 'replicas: 1'; put values-common.yaml 'image: {{tag: b}}'"
    );
    let Some(site) = repository(&[], &script) else { return };
    let lookup = |key| format!("strata lookup {key} --environment live-canary");
    site.says(1, &lookup("image.tag"), "strata init --stacked");
    site.says(0, &lookup("image.name"), "shop");
    site.says(0, &lookup("replicas"), "1");
    assert!(!site.expect(4, "strata lint").contains("redundant"));
    let text = site.expect(4, "put values-live-canary.yaml '{}'; strata diff --verbose");
    assert!(
        text.contains("may change") && text.contains("1 → 3") && text.contains("init --stacked"),
        "{text}"
    );

    site.says(0, &format!("strata init --stacked; {}", lookup("image.tag")), "\"b\"");
    site.says(
        0,
        &format!("rm -r strata.toml tests; strata init; {}", lookup("image.tag")),
        "\"a\"",
    );
}

#[test]
fn nothing_is_guessed_beside_a_helmfile() {
    let Some(site) = repository(&[], &format!("{CHART}; put helmfile.yaml 'releases: []'")) else {
        return;
    };
    site.says(2, "strata hosts", "strata init");
}

#[test]
fn a_chart_without_environments_counts_only_if_it_changes() {
    let script = "for name in a b; do put $name/Chart.yaml 'name: a'; put $name/values.yaml 'port: 80'; done";
    let Some(site) = repository(&[], script) else { return };
    site.says(4, "put a/values.yaml 'port: 81'; strata diff", "1 of 1 environment changes");
}

#[test]
fn placeholders_are_filled_from_the_files() {
    let Some(site) = repository(&[], SPRING) else { return };
    let lookup = "strata lookup spring.url --environment prod";
    site.says(0, lookup, "jdbc://cellar:5432");
    site.says(4, "sed -i s/cellar/roof/ *.properties; strata diff", "jdbc://roof:5432");
    site.says(
        4,
        &format!("{RESET}; sed -i s/^db.host/db.server/ app*; {GATE}"),
        "no file fills `${db.host}`",
    );
    site.says(
        1,
        &format!("{RESET}; echo 'db.host=${{DB_HOST}}' >>application-prod.properties; {lookup}"),
        "jdbc://${DB_HOST}:5432",
    );
    site.expect(0, GATE);
    site.says(1, "strata lookup --all --environment prod --json", r#"{"hosts":["a","b"]}"#);
}

#[test]
fn a_placeholder_does_not_publish_a_password() {
    let script = "put application.yml 'spring.note: use ${db.password} or ${API_TOKEN:amber-lantern}' 'db.password: orchid-lantern'";
    let Some(site) = repository(&[], script) else { return };
    let text = site.expect(4, "sed -i 's/use/try/; s/ or .*//' application.yml; strata diff");
    assert!(text.contains("spring.note") && !text.contains("lantern"), "{text}");
}

#[test]
fn placeholders_that_multiply_are_refused() {
    let script = r#"put application.properties spring.k0=x
        for n in $(seq 40); do echo "spring.k$n=\${spring.k$((n-1))}\${spring.k$((n-1))}"; done >>application.properties"#;
    let Some(site) = repository(&[], script) else { return };
    site.says(2, "strata lookup spring.k0 --environment default", "the placeholders");
}

#[test]
fn spring_refuses_what_stops_its_start() {
    let Some(site) = repository(&[], SPRING) else { return };
    let add = |line: &str| format!("echo '{line}' >>application-prod.properties");
    site.refuses("echo 'hosts: [c]' >>application.yml", "duplicate key");
    site.refuses("echo 'a: !secret b' >>application.yml", "custom tag");
    site.refuses(&add("hosts[1]=c"), "lacks its element 0");
    site.accepts(&add("pages[404]=gone"));

    let include = add("spring.profiles.include=eu");
    site.refuses(&include, "in the file of a profile");
    site.accepts(&format!("{include}; put build.gradle \"id 'org.springframework.boot' version '2.3.4'\"; git add build.gradle; git commit -qm a"));
    site.run("git reset -q --hard HEAD^");

    let import = add("spring.config.import=classpath:db.yml");
    site.refuses(&import, "the import `classpath:db.yml` does not exist");
    site.accepts(&format!("{import}; put .gitignore db.yml"));
    site.accepts(&add("spring.config.import=optional:classpath:db.yml"));
}

#[test]
fn spring_follows_placeholders_and_directories_to_its_files() {
    let script = "put application.yml '%YAML 1.1' --- 'spring.profiles.active: ${PROFILE:on-prem}' 'spring.config.import: classpath:more/'
        put application-on-prem.yml 'a: 1'; put more/application.yml 'b: 2'";
    let Some(site) = repository(&[], script) else { return };
    site.says(0, "strata lookup --all --environment default --json", r#""b":2,"a":1"#);
}

#[test]
fn aspnet_has_strings_and_refuses_a_second_value() {
    let script =
        r#"put appsettings.json '{"Db": {"Pool": 5}, "Version": 1.1, "Db": {"Host": "a"}}'"#;
    let Some(site) = repository(&[], script) else { return };
    site.says(0, "strata lookup Db --environment Production --json", r#"{"Pool":5,"Host":"a"}"#);
    site.says(4, "sed -i s/1.1/1.10/ appsettings.json; strata diff", "1.10");
    site.expect(0, &format!(r#"{RESET}; sed -i 's/5/"5"/' appsettings.json; strata diff"#));
    site.refuses("sed -i s/Host/pool/ appsettings.json", "duplicate key");
    site.refuses(": >appsettings.Staging.json", "appsettings.Staging.json");
    site.refuses(r#"put appsettings.Staging.json '{"Logs": "D:\data"}'"#, "escape");
    let lower_case = r#"put appsettings.production.json '{"Version": 2}'"#;
    site.says(
        0,
        &format!("{RESET}; {lower_case}; strata lookup Version --environment Production"),
        "1.1",
    );
}

#[test]
fn an_edit_keeps_the_comments_of_aspnet() {
    let script = r#"put appsettings.json '{' '  "A": 1, // one' '  // two' '  "B": 2 // last' '}'"#;
    let Some(site) = repository(&[], script) else { return };
    let edit =
        |change| format!("{RESET}; strata edit appsettings.json {change}; cat appsettings.json");
    site.says(0, &edit("set C 3"), "  \"B\": 2, // last\n  \"C\": 3\n}");
    site.says(0, &edit("rm B"), "{\n  \"A\": 1 // one\n  // two\n}");
    site.says(0, &edit("rm A"), "{\n  // two\n  \"B\": 2 // last\n}");
}

#[test]
fn only_node_config_reads_json5() {
    let script = r#"put package.json '{"dependencies": {"config": "4"}}'
        put config/default.json "{port: 0x50, /* a */ name: 'shop',}"; put config/production.yml 'tls: no'"#;
    let Some(site) = repository(&[], script) else { return };
    site.says(
        0,
        "strata lookup --all --environment production --json",
        r#"{"port":80,"name":"shop","tls":"no"}"#,
    );
    site.expect(0, "put config/production.yml 'tls: \"no\"'; strata diff");
    site.refuses("put config/production.yml 'a: 1' 'a: 2'", "duplicate key");
    site.refuses(
        "put config/custom-environment-variables.json '{a: 1 b: 2}'",
        "custom-environment-variables.json",
    );
    site.says(2, "strata merge config/default.json", "json-syntax");
}

#[test]
fn a_broken_file_with_a_usual_name_is_not_skipped() {
    let script = "put config/default.yaml 'port: 80'; put config/staging.yaml 'port: 81'";
    let Some(site) = repository(&[], script) else { return };
    site.refuses("put config/production.json '{\"other\" 1'", "config/production.json");
}

#[test]
fn the_gate_stops_the_edits_after_which_sops_fails() {
    let script = format!(
        r#"{CHART}; age-keygen -o ~/key; put secrets.live.yaml 'db: {{user: shop, password: orchid}}' 'port_unencrypted: 1'
        sops encrypt --age "$(age-keygen -y ~/key)" --in-place secrets.live.yaml"#
    );
    let Some(site) = repository(&["sops", "age-keygen"], &script) else { return };
    let with_key = "SOPS_AGE_KEY_FILE=~/key sops";
    for (edit, is_broken) in [
        ("sed -i s/user:/name:/", true),
        ("sed -i /user:/d", true),
        ("sed -i '1i note: lantern'", true),
        ("sed -i 's/password:.*/password: lantern/'", true),
        ("sed -i 's/_unencrypted: 1/_unencrypted: 2/'", true),
        ("sed -i 's/^port_/other_/'", false),
        (
            r#"change() { SOPS_AGE_KEY_FILE=~/key sops set "$1" '["db"]["user"]' '"a"'; }; change"#,
            false,
        ),
    ] {
        site.run(&format!("{RESET}; {edit} secrets.live.yaml"));
        let verdict = site.expect(
            0,
            &format!("{with_key} decrypt secrets.live.yaml >/dev/null 2>&1 || echo broken"),
        );
        assert_eq!(verdict.contains("broken"), is_broken, "{edit}");
        let text = site.expect(if is_broken { 4 } else { 0 }, GATE);
        assert!(
            text.contains("`sops` cannot decrypt") == is_broken && !text.contains("lantern"),
            "{text}"
        );
    }
}

#[test]
fn an_environment_may_stand_before_the_word_values() {
    let script = format!(
        "{CHART}; put prod.values.yaml 'replicas: 5'; put grafana-values.yaml 'replicas: 2'"
    );
    let Some(site) = repository(&[], &script) else { return };
    assert_eq!(site.run("strata hosts --format names --quiet"), "live\nprod\n");
}

#[test]
fn a_site_file_may_combine_profiles() {
    let script = format!(
        r#"{SPRING}; put application-pool.properties db.port=6432
        put strata.toml '[[settings]]' 'convention = "spring"' 'directory = "."' 'always.environment = ["pool+prod"]'"#
    );
    let Some(site) = repository(&[], &script) else { return };
    site.says(0, "strata lookup spring.url --environment pool+prod", "jdbc://cellar:6432");
    site.says(
        4,
        &format!("sed -i 's/{{db.host/{{db.hots/' application.yml; {GATE}"),
        "did you mean `db.host`?",
    );
}

#[test]
fn the_key_of_jwt_is_not_published() {
    let script =
        r#"put appsettings.json '{"Jwt": {"Key": "orchid-lantern"}, "Sort": {"Key": "name"}}'"#;
    let Some(site) = repository(&[], script) else { return };
    let text =
        site.expect(4, "sed -i 's/orchid/amber/; s/name/date/' appsettings.json; strata diff");
    assert!(text.contains("date") && !text.contains("lantern"), "{text}");
}

const SUBCHART: &str =
    "put Chart.yaml 'name: shop' 'dependencies: [{name: db, alias: main, condition: main.enabled}]'
    put values.yaml 'global: {zone: a}' 'main: {size: 20, limits: null}'
    put values-live.yaml 'main: {size: 50}'
    put charts/db/Chart.yaml 'name: db'
    put charts/db/values.yaml 'port: 5432' 'limits: {memory: 64Mi}'";

#[test]
fn subcharts_are_the_lowest_layers() {
    let Some(site) = repository(&[], SUBCHART) else { return };
    let lookup = |key| format!("strata lookup {key} --hosts --quiet");
    site.says(0, &lookup("main.port"), "5432  charts/db/values.yaml:1");
    site.says(0, &lookup("main.global.zone"), "values.yaml:1");
    for (change, wanted) in [
        ("sed -i 's/, limits: null//' values.yaml", "+ main.limits"),
        ("sed -i s/5432/1/ charts/db/values.yaml", "~ main.port  5432 → 1"),
        ("sed -i 's/50/50, enabled: false/' values-live.yaml", "- main.port"),
    ] {
        let text = site.expect(4, &format!("{RESET}; {change}; strata diff"));
        assert!(text.contains(wanted) && !text.contains("not compared"), "{text}");
    }
    let schema = r#"put charts/db/values.schema.json '{"properties": {"size": {"maximum": 30}}}'"#;
    site.refuses(schema, "`main.size` does not fit");
    site.refuses("put values-live.yaml 'main: false'", "Helm needs a map for the subchart `main`");
    site.run(&format!("{RESET}; tar czf charts/db-1.tgz -C charts db; rm -r charts/db"));
    site.says(0, &lookup("main.port"), "5432");
}

#[test]
fn the_defaults_of_an_absent_subchart_are_unknown() {
    let Some(site) = repository(&[], &format!("{SUBCHART}; rm -r charts")) else { return };
    site.says(0, "strata lookup main.size -E live", "50");
    for key in ["main", "main.port"] {
        site.says(1, &format!("strata lookup {key} -E live"), "lacks the defaults of `db`");
    }
    site.says(1, "strata lookup --all -E live", "value-unknown");
    site.accepts(r#"put values.schema.json '{"properties": {"main": {"required": ["port"]}}}'"#);
}

#[test]
fn a_schema_of_helm_has_the_patterns_of_go() {
    let with = |pattern| {
        format!(
            r#"put values.schema.json '{{"properties": {{"image": {{"properties": {{"tag": {{"pattern": "{pattern}"}}}}}}}}}}'"#
        )
    };
    let Some(site) = repository(&[], &format!("{CHART}; {}", with(r"\\A[[:lower:]]\\z"))) else {
        return;
    };
    site.accepts("put values-live.yaml 'image: {tag: b}'");
    site.refuses("put values-live.yaml 'image: {tag: B}'", r#"does not match "\A[[:lower:]]\z""#);
    site.refuses(&with("(?!x)"), "Helm refuses the pattern");
    let change = format!("commit; sed -i s/3/4/ values-live.yaml; {GATE}");
    site.says(0, &change, "schemas that Strata cannot use in full: `values.schema.json`");
}

#[test]
fn what_ruby_computes_for_rails_is_unknown() {
    let script = r#"put config/settings.yml 'host: <%= ENV.fetch("HOST") { "a: b" } %>:80' 'ports: !ruby/range 1..5' \
        '<% if Rails.env.test? %>' 'mail: no' '<% else %>' 'mail: yes' '<% end %>' 'db: {name: shop, pool: <%= 2 * 4 %>}'
        put config/settings/live.yml 'host: shop'
        put config/settings/test.yml 'more: 1'"#;
    let Some(site) = repository(&[], script) else { return };
    site.says(
        1,
        "strata lookup host -E test --format raw",
        r#"<%= ENV.fetch("HOST") { "a: b" } %>:80"#,
    );
    for key in ["ports", "mail", "db", "db.pool"] {
        site.says(1, &format!("strata lookup {key} -E live"), "Ruby computes it");
    }
    site.says(0, "strata lookup host -E live", "shop");
    site.says(0, "strata lookup db.name -E live", "shop");
    site.expect(0, "strata lint");
}

#[test]
fn the_gate_stops_a_placeholder_that_names_its_own_key() {
    let Some(site) = repository(&[], SPRING) else { return };
    let with = |line| format!("{RESET}; put application-prod.properties '{line}'; {GATE}");
    site.says(4, &with("db.host=${db.host}"), "`${db.host}` refers to itself");
    site.says(4, &with("pool=${pool:5}"), "`${pool}` refers to itself");
    site.expect(0, &with("db.host=${DB_HOST}"));
    site.expect(0, &with("PORT=${PORT}"));
}

#[test]
fn the_gate_checks_files_of_sops_that_no_site_has() {
    let script = format!(
        r#"{CHART}; age-keygen -o ~/key
        put k8s/a.yaml 'user: shop' --- 'pass: orchid'
        put k8s/b.json '{{"user": "shop",' '"pass": "orchid"}}'
        put k8s/c.env user=shop pass=orchid
        put k8s/d.ini '[db]' user=shop pass=orchid
        for file in k8s/*; do sops encrypt --age "$(age-keygen -y ~/key)" --in-place "$file"; done"#
    );
    let Some(site) = repository(&["sops", "age-keygen"], &script) else { return };
    for name in ["a.yaml", "b.json", "c.env", "d.ini"] {
        for (edit, is_broken) in [
            ("sed -i s/pass/word/", true),
            ("sed -i /user/d", true),
            (r"sed -i '/pass/s/ENC\[.*\]/lantern/'", true),
            (r#"sed -i -E '/mac"? *[:=]/d'"#, true),
            ("SOPS_AGE_KEY_FILE=~/key sops rotate --in-place", false),
        ] {
            site.run(&format!("{RESET}; {edit} k8s/{name}"));
            let decrypt = format!(
                "SOPS_AGE_KEY_FILE=~/key sops decrypt k8s/{name} >/dev/null 2>&1 || echo broken"
            );
            assert_eq!(site.expect(0, &decrypt).contains("broken"), is_broken, "{edit} {name}");
            let text = site.expect(if is_broken { 4 } else { 0 }, GATE);
            assert!(
                text.contains("`sops` cannot decrypt") == is_broken && !text.contains("lantern"),
                "{text}"
            );
        }
    }
    site.says(
        4,
        &format!("{RESET}; git mv k8s/a.yaml k8s/e.yaml; sed -i s/user/name/ k8s/e.yaml; {GATE}"),
        "another name",
    );
}

#[test]
fn a_guess_names_each_other_file_that_may_set_a_value() {
    let script = "put shop/values.yaml 'disk: fast' 'zone: none'
        put shop/values-batch.yaml 'disk: cheap'
        put shop/values-eu-batch-2.yaml 'zone: eu'
        put other-values.yaml 'unrelated: 1'";
    let Some(site) = repository(&[], script) else { return };
    site.says(1, "strata lookup disk -E eu-batch-2", "also gets `shop/values-batch.yaml`");
    site.says(0, "strata lookup --all -E batch", "cheap");
    site.run("put shop/extra-values.yaml 'zone: west'; commit");
    site.says(1, "strata lookup zone -E batch", "also gets `shop/extra-values.yaml`");
    site.says(0, "strata lookup disk -E batch", "cheap");
    site.says(0, "strata search zone", "also get the values of `shop/extra-values.yaml`");
    site.says(
        1,
        "put tests/a.yaml '- expect: {zone: none}'; strata test tests/a.yaml -E batch",
        "extra-values.yaml",
    );
    site.says(
        4,
        &format!("{RESET}; sed -i s/west/east/ shop/extra-values.yaml; strata diff"),
        "if it also gets",
    );
    site.run("git rm -qf --cached shop/extra-values.yaml; put .gitignore 'extra-*'");
    site.says(0, "strata lookup zone -E batch", "none");
}

#[test]
fn a_chart_alone_follows_a_subchart_elsewhere() {
    let script =
        "put app/Chart.yaml 'name: app' 'dependencies: [{name: lib, repository: file://../lib}]'
        put app/values.yaml 'replicas: 1'
        put lib/Chart.yaml 'name: lib'
        put lib/values.yaml 'size: 1'
        put deploy/envs/eu-values.yaml 'replicas: 8'";
    let Some(site) = repository(&[], script) else { return };
    site.says(4, "cd app; put ../lib/values.yaml 'size: 2'; strata diff", "~ lib.size  1 → 2");
    site.expect(4, &format!("cd app; put ../lib/values.yaml 'size: ['; {GATE}"));
    site.says(
        1,
        &format!("{RESET}; sed -i s/8/9/ deploy/envs/eu-values.yaml; strata diff"),
        "not read",
    );
}

#[test]
fn a_repository_with_only_files_of_sops_has_the_gate() {
    let script = r#"age-keygen -o ~/key; put .sops.yaml "creation_rules: [{age: $(age-keygen -y ~/key)}]"
        put apps/db.sops.yaml 'user: shop' 'pass: orchid'; sops encrypt --in-place apps/db.sops.yaml"#;
    let Some(site) = repository(&["sops", "age-keygen"], script) else { return };
    site.expect(
        0,
        &format!("SOPS_AGE_KEY_FILE=~/key sops rotate --in-place apps/db.sops.yaml; {GATE}"),
    );
    site.says(
        4,
        &format!("{RESET}; sed -i s/^user/name/ apps/db.sops.yaml; {GATE}"),
        "another name",
    );
}

#[test]
fn lint_checks_files_of_sops_that_no_environment_reads() {
    let script = r#"age-keygen -o ~/key; put .sops.yaml "creation_rules: [{age: $(age-keygen -y ~/key)}]"
        put apps/db.yaml 'pass: orchid'; put apps/db.env 'PASS=orchid'; put apps/db.json '{"pass": "orchid"}'
        for file in apps/*; do sops encrypt --in-place $file; done"#;
    let Some(site) = repository(&["sops", "age-keygen"], script) else { return };
    site.says(0, "strata lint", "checked 3 data files");
    for edit in [
        "sed -i '1i token: tulip' apps/db.yaml",
        "sed -i '1i TOKEN=tulip' apps/db.env",
        r#"sed -i '1a "token": "tulip",' apps/db.json"#,
        "sed -i '1i token: tulip' apps/db.yaml; put values.yaml 'a: 1'; put values-live.yaml 'a: 2'",
    ] {
        site.says(4, &format!("{RESET}; {edit}; strata lint"), "is not encrypted");
        site.says(4, "strata lint --since HEAD", "is not encrypted");
        assert!(!site.expect(4, "strata lint").contains("tulip"));
    }
}
