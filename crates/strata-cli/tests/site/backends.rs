//! A Hiera backend that the site writes in Ruby.

use crate::Scratch;

const SITE: &str = r#"rm -rf ./*; mkdir -p data facts manifests lib/puppet/functions
echo '{}' | tee facts/web1.json >facts/web2.json
cat >hiera.yaml <<'END'
version: 5
hierarchy:
  - {name: own, lookup_key: rows, path: rows.yaml, options: {start: "www."}}
  - {name: common, path: common.yaml}
END
cat >data/rows.yaml <<'END'
url: "%{trusted.certname}.%{lookup('zone')}"
dsn: "%{lookup('db::login')}"
END
printf 'zone: example\nport: 80\ndb::login: orchid\n' >data/common.yaml
cat >manifests/site.pp <<'END'
class db (Sensitive[String] $login) { }
notify { 'n': message => lookup('url'), name => lookup('dsn') }
END
cat >lib/puppet/functions/rows.rb <<'END'
Puppet::Functions.create_function(:rows) do
  def rows(key, options, context)
    return ENV['STORE'] if key == 'stored'
    rows = context.cached_file_data(options['path']) { |text| YAML.safe_load(text) }
    raise "not among #{rows}" if key == 'broken'
    context.not_found unless rows.key?(key)
    options['start'] + context.interpolate(rows[key])
  end
end
END
commit"#;

/// Runs each script in the unchanged site, and expects its status and a part of its output.
fn check(cases: &[(i32, &str, &str)]) {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(SITE);
    for (status, script, wanted) in cases {
        let text = site.expect(*status, &format!("git checkout -q .; {script}"));
        assert!(text.contains(wanted) && !text.contains("orchid"), "{script}\n{text}");
    }
}

#[test]
fn a_lookup_is_unknown_only_for_the_keys_that_meet_an_obstacle() {
    check(&[
        (0, "strata lookup url --node web1", "www.web1.example"),
        (0, "strata lookup port --node web1 --explain", "80"),
        (1, "strata lookup stored --node web1", "rows.rb:3"),
        (0, "strata lookup stored --node web1 --assume-missing own --default none", "none"),
    ]);
}

#[test]
fn secrets_stay_hidden() {
    check(&[
        (0, "strata lookup dsn --node web1 --explain", "(sensitive)"),
        (0, "strata catalog --node web2", "www.web2.example"),
        (2, "echo 'pw: orchid' >>data/rows.yaml; strata lookup broken --node web1", "rows.rb:5"),
    ]);
}

#[test]
fn each_input_reaches_the_hosts() {
    check(&[
        (
            4,
            "sed -i s/example/other/ data/common.yaml; strata diff",
            "www.%{trusted.certname}.other",
        ),
        (4, "sed -i 's/}.%/}-%/' data/rows.yaml; strata diff", "www.%{trusted.certname}-example"),
        (4, "sed -i s/www/ftp/ hiera.yaml; strata diff", "ftp.%{trusted.certname}.example"),
        (
            4,
            "sed -i 's/] +/].upcase +/' lib/*/*/rows.rb; strata diff",
            "WWW.%{trusted.certname}.example",
        ),
        (0, "echo 'idle: x' >>data/rows.yaml; strata diff", "no "),
        (1, "sed -i s/stored/lookup_options/ lib/*/*/rows.rb; strata diff", "not compared"),
    ]);
}

#[test]
fn hosts_share_only_the_misses_that_are_the_same_for_them() {
    let script = r#"for i in 3 4 5 6; do echo '{}' >facts/web$i.json; done; commit
        echo 'rare: x' >>data/rows.yaml
        echo 'notify { "rare ${lookup(rare, undef, undef, none)}": }' >>manifests/site.pp
        sed -i "s/^    rows = /    context.not_found if key == 'rare' \&\& HOST != 'web6'\n&/" lib/*/*/rows.rb"#;
    for host in ["context.interpolate('%{trusted.certname}')", "options['host']"] {
        let options = r#"sed -i 's/{start:/{host: "%{trusted.certname}", start:/' hiera.yaml"#;
        let options = if host.starts_with("options") { options } else { ":" };
        let script = format!("{}; {options}; strata diff", script.replace("HOST", host));
        check(&[(4, &script, "1 host  web6\n  + Notify[rare www.x]")]);
    }
}

/// Six hosts, a backend with the given body, and a manifest that looks `key` up twice.
const SIX_HOSTS: &str = r#"rm -rf ./*; mkdir -p data facts manifests lib/puppet/functions
for i in 1 2 3 4 5 6; do echo "{\"rack\": \"r$((i % 2))\"}" >facts/web$i.json; done
cat >hiera.yaml <<'END'
version: 5
hierarchy:
  - {name: own, lookup_key: rows, path: rows.yaml, options: {OPTIONS}}
END
cat >data/rows.yaml <<'END'
plain: same
rack: "in %{facts.rack}"
names: &names [a]
more_names: *names
'^web[56]': {plain: late, only_late: 'yes'}
END
cat >lib/puppet/functions/rows.rb <<'END'
Puppet::Functions.create_function(:rows) do
  def rows(key, options, context)
    rows = context.cached_file_data(options['path']) { |text| YAML.safe_load(text, aliases: true) }
    BODY
  end
end
END
cat >manifests/site.pp <<'END'
$values = KEYS.map |$key| { lookup($key, undef, undef, '-') }
notify { "got ${values.flatten.join(' ')}": }
END
# With one thread, each host finds what those before it have shared.
RAYON_NUM_THREADS=1 strata catalog --node 'web*' --format json | grep -o 'got [^]"]*' | uniq -c | sed 's/.*got //'"#;

/// Expects the values of some keys for each host. Neighbors with the same values count once.
fn check_values(options: &str, body: &str, keys: &str, wanted: &[&str]) {
    let Some(site) = Scratch::with(&[]) else { return };
    let script = SIX_HOSTS.replace("OPTIONS", options).replace("BODY", body).replace("KEYS", keys);
    assert_eq!(site.run(&script).lines().collect::<Vec<_>>(), wanted, "{body}");
}

const INTERPOLATING: &str = "rows.key?(key) ? context.interpolate(rows[key]) : context.not_found";

#[test]
fn a_shared_answer_has_the_tokens_of_each_host() {
    let racks = ["same in r1", "same in r0"].repeat(3);
    check_values("", INTERPOLATING, "[plain, rack]", &racks);

    let body = "rows.key?(key) ? context.interpolate(rows[key]).tr('0', 'o') : context.not_found";
    check_values("", body, "[rack]", &["in r1", "in ro"].repeat(3));
}

#[test]
fn a_backend_with_the_name_of_the_host_answers_for_each() {
    let options = "host: '%{trusted.certname}'";
    let by_pattern = "rows.each do |pattern, values|
      next unless pattern.start_with?('^') && Regexp.new(pattern).match?(options['host'])
      return values[key] if values.key?(key)
    end
    context.not_found";
    check_values(options, by_pattern, "[other, plain, only_late]", &["- - -", "- late yes"]);

    // No hash has these keys, so that a probe must not rule them out.
    for condition in ["key == 'b'", "key.start_with?('b')", "%w[b].include?(key)", "key =~ /^b/"] {
        let body = format!("{condition} && options['host'] == 'web6' ? key : context.not_found");
        check_values(options, &body, "[a, b]", &["- -", "- b"]);
    }
}

#[test]
fn a_backend_that_changes_its_data_does_so_for_each_host() {
    let body = "context.not_found unless rows.key?(key)
    rows['names'] << context.interpolate('%{facts.rack}') if key == 'plain'
    rows[key].dup";
    let wanted = ["a same a r1", "a same a r0"].repeat(3);
    check_values("", body, "[names, plain, more_names]", &wanted);
}

#[test]
fn a_backend_that_counts_its_calls_starts_again_for_each_host() {
    let body = "context.not_found unless rows.key?(key)
    context.cache('calls', (context.cached_value('calls') || 0) + 1)";
    check_values("", body, "[plain, names]", &["1 2"]);
}
