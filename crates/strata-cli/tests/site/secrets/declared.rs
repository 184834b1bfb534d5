//! The law of declared secrets: none shows, whatever the command, its format and the state of the hosts.
//!
//! The sites in `tests/secrets/declared` have each form of one. A secret has the tag `Secret1`, and a harmless value
//! `Plain1`. The change turns each `1` into `2`. A tag counts in any letter case, so code computes by changing that.
//!
//! The commands that are asked for data, such as `lookup KEY`, `merge` and `query`, print it and are left out.

use crate::Scratch;

/// `web` has all secrets, and `idle` gets no resource with one.
const ASK: &str = r#"
each() { formats=$1; shift; for format in $formats; do strata "$@" --format $format; done; }
each 'text markdown json' diff --verbose
each 'text markdown' diff --fail-on errors
each 'text json' diff --reveal
each 'text markdown' diff --node "$idle"
each 'text markdown' diff --data-only
each 'text markdown' diff --key '*'
strata diff --between "$idle" "$web"
each 'table json csv markdown' lookup --all --hosts
strata lookup --all --node "$web" --explain
strata lookup --all --node "$web" --blame
strata lookup $keys --node "$web" --explain --format json
for key in $keys; do strata diff --path $key; strata lookup $key --hosts; done
each 'text json' catalog --node "$web" --explain
strata catalog --node "$idle"
strata search 2 --format json
strata hosts --json
each 'text json sarif github gitlab junit' lint --catalogs
for key in $keys; do echo "- {name: '$key', absent: ['$key']}"; done >../tests.yaml
each 'text json github junit' test ../tests.yaml --verbose

: >../served
strata serve --listen 127.0.0.1:0 >../served 2>&1 &
until url=$(grep -om 1 'http://[0-9.:]*' ../served); do kill -0 $! || break; sleep 0.05; done
for key in $keys; do curl -s "$url/keys/$key" "$url/api/keys/$key"; done
for file in $(git diff --name-only); do curl -s "$url/files/$file"; done
curl -s "$url/hosts/$web" "$url/hosts/$web/catalog" "$url/compare?from=HEAD"
kill $!
"#;

/// Brings an image to its state. It then prints the arguments of all processes, and the files that others can read.
const APPLY: &str = r#"
export SOPS_AGE_KEY_FILE=~/key XDG_STATE_HOME=~/state
mkdir -p ../image/srv; chmod -R 755 ../image
traced() { strace -f -qq -s 4096 -e trace=execve -o ../trace strata "$@"; cat ../trace; }
[ "$source" = site.yaml ] || {
    traced validate --explain-inputs
    traced compile --node web --out "$source"
    traced bundle show "$source"
    strata bundle output "$source"
    strata bundle extract "$source" ../extracted
}
for format in text json; do strata plan "$source" --root ../image --show-diff all --verbose --format $format; done
traced apply "$source" --root ../image --show-diff all --verbose
echo "applied: $(grep -ril secret2 ../image/srv | wc -l) files"
find ../image ../extracted "$source" ~/state ~/.cache -type f -perm -004 ! -name site.yaml -exec cat {} +
"#;

struct Site {
    name: &'static str,
    /// A script that completes the files.
    setup: &'static str,
    /// The variables of the scripts above.
    variables: &'static str,
    /// Scripts that leave the hosts failing or absent, in both revisions.
    troubles: &'static [&'static str],
}

#[test]
fn puppet() {
    let site = Site {
        name: "puppet",
        setup: "",
        variables: "web=web idle=idle keys=$(grep -o '^app::[a-z_]*' data/common.yaml)",
        troubles: &[
            "echo 'include absent_module' >>manifests/site.pp",
            "rm facts/web.yaml; web=idle",
        ],
    };
    site.check();
}

#[test]
fn layered_project() {
    let site = Site {
        name: "project",
        setup: "encrypt layers/sops.yaml",
        variables: "web=web idle=idle keys='flagged encrypted url pem room' source=../web.bundle",
        troubles: &[
            r#"echo 'output "a" { value = facts.absent }' >>main.hcl"#,
            "rm facts/web.yaml; web=idle",
        ],
    };
    if let Some(scratch) = site.check() {
        site.judge("apply", &site.run(&scratch, APPLY), "applied: 10 files");
    }
}

#[test]
fn ccm_manifest() {
    let site = Site {
        name: "document",
        setup: r#"sed -i "s/OWNER/'$(id -u)'/; s/GROUP/'$(id -g)'/" resources.jet"#,
        variables: "web=web idle=idle keys='url pem login room' source=site.yaml",
        troubles: &["echo '- cron: {name: a}' >>resources.jet", "rm facts/web.yaml; web=idle"],
    };
    if let Some(scratch) = site.check() {
        site.judge("apply", &site.run(&scratch, APPLY), "applied: 2 files");
    }
}

#[test]
fn terraform() {
    let site = Site {
        name: "terraform",
        setup: "",
        variables: "web=app:web idle=app:idle keys='flagged passing url pem room terraform_data.computed'",
        troubles: &["echo 'locals { a = tonumber(var.url) }' >>app/main.tf"],
    };
    site.check();
}

#[test]
fn terragrunt() {
    let site = Site {
        name: "terragrunt",
        setup: "",
        variables: "web=web idle=idle keys='flagged url room'",
        troubles: &["echo 'locals { a = tonumber(var.flagged) }' >>modules/app/main.tf"],
    };
    site.check();
}

#[test]
fn plain_settings() {
    let site = Site {
        name: "settings",
        setup: "encrypt web/values.yaml",
        variables: "web=web idle=idle keys='url db room'",
        troubles: &["mkdir broken; echo '[' >broken/values.yaml"],
    };
    site.check();
}

#[test]
fn ansible() {
    let site = Site {
        name: "ansible",
        setup: "",
        variables: "web=web idle=idle keys='phrase url line room'",
        troubles: &["echo '- import_playbook: absent.yml' >>site.yml"],
    };
    site.check();
}

impl Site {
    /// Returns the site after its change, without any trouble.
    fn check(&self) -> Option<Scratch> {
        for trouble in self.troubles {
            let scratch = self.changed(trouble)?;
            let web = trouble.rsplit_once("; ").filter(|(_, last)| last.starts_with("web="));
            let script = format!("{}\n{ASK}", web.map_or("", |(_, last)| last));
            self.judge(trouble, &self.run(&scratch, &script), "plain2");
        }
        let scratch = self.changed("")?;
        self.judge("", &self.run(&scratch, ASK), "plain2");
        Some(scratch)
    }

    fn changed(&self, trouble: &str) -> Option<Scratch> {
        let scratch = Scratch::with(&["age-keygen", "curl", "git", "sops", "strace"])?;
        let Self { name, setup, .. } = self;
        scratch.run(&format!(
            r#"encrypt() {{ sops encrypt --age "$(age-keygen -y ~/key)" --in-place "$1"; }}
            write() {{
                rm -rf ./* ./.[a-fh-z]*; cp -R "$PROJECT/crates/strata-cli/tests/secrets/declared/{name}/." .
                find . -type f ! -path './.git/*' -exec sed -Ei "s/(Secret|[Pp]lain)1/\1$1/g" {{}} +
                {setup}
                {trouble}
            }}
            age-keygen -o ~/key; write 1; commit; write 2"#
        ));
        Some(scratch)
    }

    fn run(&self, scratch: &Scratch, script: &str) -> String {
        let logged = r#"strata() { echo "\$ strata $*"; command strata "$@"; }"#;
        // The server must be the process that the script ends.
        let script = script.replace("\nstrata serve", "\nenv strata serve");
        scratch.run(&format!("{}; set +e; {logged}\n{script}\ntrue", self.variables))
    }

    /// `proof` shows that the commands have worked.
    fn judge(&self, situation: &str, output: &str, proof: &str) {
        let mut command = "";
        let mut leaks = Vec::new();
        for line in output.lines() {
            let lower = line.to_lowercase();
            if line.starts_with("$ strata ") {
                command = line;
            } else if let Some(at) = lower.find("secret1").or(lower.find("secret2")) {
                leaks.push(format!(
                    "{command}\n  {}",
                    lower[at..].chars().take(60).collect::<String>()
                ));
            }
        }
        assert!(leaks.is_empty(), "{} `{situation}`:\n{}", self.name, leaks.join("\n"));
        assert!(output.to_lowercase().contains(proof), "no `{proof}` in\n{output}");
        assert!(!output.contains("panicked at"), "{output}");
    }
}
