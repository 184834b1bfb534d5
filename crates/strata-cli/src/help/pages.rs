//! The parts of each command's help that its doc comments do not have.

pub(super) struct Page {
    /// As it is typed.
    pub command: &'static str,
    /// The most useful one comes first.
    pub examples: &'static [&'static str],
    /// The options that `-h` lists.
    pub common: &'static [&'static str],
    pub statuses: &'static [(u8, &'static str)],
}

pub(super) fn of(command: &str) -> Option<&'static Page> {
    PAGES.iter().find(|page| page.command == command)
}

const SUCCESS: (u8, &str) = (0, "Success");
const UNREADABLE: (u8, &str) = (1, "A file cannot be read");
const INVALID: (u8, &str) = (2, "The input or the command line is wrong");

pub(super) const PAGES: &[Page] = &[
    Page {
        command: "strata lookup",
        examples: &[
            "strata lookup ntp::servers --node web1 --explain",
            "strata lookup db.host --environment live",
            "strata lookup var.size --hosts",
            "strata lookup --all --hosts",
            "strata lookup 'apps[web].image' --all --hosts --format markdown",
            "strata lookup profile::users.alice.uid --node web1 --format raw",
            "strata lookup --all --blame --node web1",
            "strata lookup profile::port --like web1 --fact site=fra",
        ],
        common: &["node", "hosts", "explain", "all", "format"],
        statuses: &[
            (0, "The key was found"),
            (1, "A file, a secret or a level cannot be read"),
            (2, "The data or the command line is wrong"),
            (3, "The key was not found"),
        ],
    },
    Page {
        command: "strata search",
        examples: &[
            "strata search 10.0.0.7",
            "strata search image.tag",
            "strata search var.size",
            "strata search web port",
            "strata search ntp --format json",
        ],
        common: &["node", "format"],
        statuses: &[(0, "Something matches"), UNREADABLE, INVALID, (3, "Nothing matches")],
    },
    Page {
        command: "strata hosts",
        examples: &[
            "strata hosts",
            "strata hosts --where 'facts.role == \"web\"'",
            "strata hosts --settings",
            "strata hosts --stacks --node '*:live'",
            "strata hosts --node 'db*' --format names",
        ],
        common: &["node", "where", "facts", "format"],
        statuses: &[
            SUCCESS,
            (1, "A file cannot be read, or a host lacks its environment"),
            (2, "The input is wrong, or the selection matches no host"),
        ],
    },
    Page {
        command: "strata catalog",
        examples: &[
            "strata catalog --node web1",
            "strata catalog --node web1 'Service[nginx]' --explain",
            "strata catalog --node web1 --file /etc/motd --explain",
            "strata catalog --node 'web*' 'Package[nginx]'",
            "strata catalog --node web1 file.motd --explain",
            "strata catalog --node '*'",
        ],
        common: &["node", "explain", "format"],
        statuses: &[
            SUCCESS,
            (1, "A file cannot be read, or a secret decides the resources"),
            (2, "A host does not compile, or the command line is wrong"),
            (3, "No resource matches"),
        ],
    },
    Page {
        command: "strata serve",
        examples: &[
            "strata serve --open",
            "strata serve --listen 0.0.0.0:7878 --token-file token.txt",
            "strata serve --behind-proxy --base-path /strata --allow-host example.com",
        ],
        common: &["open", "listen", "token-file", "base-path"],
        statuses: &[
            (1, "It cannot listen, or a file cannot be read"),
            (2, "The site or the command line is wrong"),
        ],
    },
    Page {
        command: "strata lsp",
        examples: &["strata lsp"],
        common: &[],
        statuses: &[
            (0, "The editor has shut the server down"),
            (1, "The editor has left without that, or has broken the protocol"),
        ],
    },
    Page {
        command: "strata diff",
        examples: &[
            "strata diff HEAD~1",
            "strata diff origin/production...HEAD --format markdown",
            "strata diff --between staging live --path image.tag",
            "strata diff origin/main --to-plan",
            "strata diff",
            "strata diff --staged",
            "strata diff origin/production --fail-on errors",
            "strata diff --key 'nginx::*' --where 'facts.role == \"web\"'",
            "strata diff --between web1 web2",
            "strata diff --between test.tfvars live.tfvars",
        ],
        common: &["staged", "between", "stat", "node", "format"],
        statuses: &[
            (0, "Nothing differs"),
            (1, "No difference was found, but something was not compared"),
            INVALID,
            (4, "There are differences; with `--fail-on errors`, there is a new error"),
        ],
    },
    Page {
        command: "strata lint",
        examples: &[
            "strata lint",
            "strata lint --since origin/production --format github",
            "strata lint --settings --select redundant --fix",
            "strata lint --stacks",
            "strata lint --select unused-key --fix",
            "strata lint --catalogs",
            "strata lint --upgrade puppet8",
        ],
        common: &["since", "select", "ignore", "fix", "format"],
        statuses: &[
            (0, "There are no errors or warnings"),
            (1, "A file cannot be read or fixed"),
            (2, "The site or the command line is wrong"),
            (4, "There are errors or warnings"),
        ],
    },
    Page {
        command: "strata test",
        examples: &[
            "strata test",
            "strata test tests/web.yaml --node web1",
            "strata test --settings --environment live",
            "strata test --stacks --node '*:live'",
            "strata test --format junit",
        ],
        common: &["node", "where", "format"],
        statuses: &[
            (0, "All tests pass"),
            (1, "A test cannot be finished, or a file cannot be read"),
            (2, "A test file or the command line is wrong"),
            (4, "A test fails"),
        ],
    },
    Page {
        command: "strata init",
        examples: &["strata init", "strata -C ../control-repo init"],
        common: &[],
        statuses: &[
            (0, "It wrote `strata.toml`"),
            (1, "The file exists, or cannot be written"),
            (2, "There is no site here, or there are several"),
        ],
    },
    Page {
        command: "strata fetch",
        examples: &[
            "strata fetch",
            "strata fetch modules --revision origin/production",
            "strata fetch hosts --classifier /etc/puppetlabs/puppet/node.rb",
            "strata fetch hosts --out-dir /srv/ci/facts",
        ],
        common: &["revision", "puppetdb-url", "classifier", "out-dir"],
        statuses: &[
            SUCCESS,
            (1, "Something could not be fetched"),
            (2, "The Puppetfile, a setting or the command line is wrong"),
        ],
    },
    Page {
        command: "strata facts",
        examples: &["strata facts", "strata facts os.family", "strata facts > facts/web1.json"],
        common: &["fact", "facts", "format"],
        statuses: &[SUCCESS, UNREADABLE, INVALID, (3, "The query matches nothing")],
    },
    Page {
        command: "strata plan",
        examples: &[
            "strata plan web1.bundle",
            "strata plan manifest.yaml --only 'file#/etc/*'",
            "strata plan web1.bundle --root image",
        ],
        common: &["only", "root", "show-diff", "format"],
        statuses: &[
            (0, "There is nothing to do"),
            (1, "A resource will fail"),
            (2, "The source or the command line is wrong"),
            (4, "There may be changes"),
        ],
    },
    Page {
        command: "strata apply",
        examples: &[
            "sudo strata apply . --prune",
            "ssh web1 sudo strata apply - < web1.bundle",
            "strata apply manifest.yaml --root image",
        ],
        common: &["only", "root", "show-diff", "format"],
        statuses: &[
            (0, "The host has its state"),
            (1, "A resource failed, or another run holds the lock"),
            (2, "The source or the command line is wrong"),
            (4, "The host needs a reboot; with `--noop`: there may be changes"),
        ],
    },
    Page {
        command: "strata deploy",
        examples: &[
            "strata deploy --node web1 --node web2",
            "strata deploy --plan --node 'web*'",
            "strata deploy --yes --batch 10% --max-failures 2",
        ],
        common: &["node", "plan", "yes", "ssh"],
        statuses: &[
            (0, "All hosts have their state"),
            (1, "A host has failed, or was left out"),
            (2, "The project or the command line is wrong"),
            (4, "Changes remain"),
        ],
    },
    Page {
        command: "strata publish",
        examples: &[
            "strata publish --to s3://fleet/prod --signing-key release",
            "strata publish --to nats://nats1/prod --signing-key release --node web1",
            "strata publish --to /srv/releases --signing-key release --rollback",
        ],
        common: &["to", "signing-key", "release", "node"],
        statuses: &[
            (0, "The release is published, or nothing has changed"),
            (1, "The store, the key or a file cannot be used"),
            (2, "The project or the command line is wrong"),
            (4, "The release is published, but a host will refuse it, or pruning has failed"),
        ],
    },
    Page {
        command: "strata agent",
        examples: &[
            "strata agent --from s3://fleet/prod",
            "strata agent --once --config /etc/choria/ccm/config.yaml",
            "strata agent --pause 'replacing a disk'",
        ],
        common: &["from", "once", "resume"],
        statuses: &[
            SUCCESS,
            (1, "With `--once`: a resource has failed, or a source is not fresh"),
            (2, "The settings or the command line are wrong"),
        ],
    },
    Page {
        command: "strata status",
        examples: &[
            "sudo strata status",
            "strata status --from s3://fleet/prod",
            "strata status --from s3://fleet/prod --node 'web*' --wait",
        ],
        common: &["from", "node", "wait", "format"],
        statuses: &[
            (0, "All is well"),
            (1, "The record or the store cannot be read"),
            (2, "The command line is wrong"),
            (4, "Something needs attention"),
        ],
    },
    Page {
        command: "strata validate",
        examples: &[
            "strata validate",
            "strata validate --node web1 --explain",
            "strata validate --facts facts --data-hierarchy layers/hierarchy.yaml",
        ],
        common: &["facts", "node", "data-hierarchy", "explain"],
        statuses: &[
            (0, "All hosts compile, and `apply` would accept them"),
            (1, "A file or a secret cannot be read"),
            (2, "A host is invalid, or the command line is wrong"),
        ],
    },
    Page {
        command: "strata compile",
        examples: &[
            "strata compile --node web1 --out web1.bundle",
            "strata compile --out-dir bundles --replace",
            "strata compile --facts web1.json --data-hierarchy layers.yaml --out -",
        ],
        common: &["facts", "node", "out", "out-dir"],
        statuses: &[
            (0, "All bundles are written"),
            (1, "A file cannot be read or written"),
            (2, "A host is invalid, or the command line is wrong"),
        ],
    },
    Page {
        command: "strata bundle",
        examples: &["strata bundle show web1.bundle", "strata bundle diff deployed bundles"],
        common: &[],
        statuses: &[
            SUCCESS,
            (1, "A file cannot be read or written"),
            (2, "A bundle is damaged, or the command line is wrong"),
            (3, "There is no such output"),
            (4, "The bundles differ"),
        ],
    },
    Page {
        command: "strata bundle show",
        examples: &["strata bundle show web1.bundle --format yaml"],
        common: &["format", "reveal"],
        statuses: &[
            SUCCESS,
            UNREADABLE,
            (2, "The bundle is damaged, or the command line is wrong"),
        ],
    },
    Page {
        command: "strata bundle output",
        examples: &["strata bundle output web1.bundle url --format raw"],
        common: &["format", "reveal"],
        statuses: &[
            SUCCESS,
            UNREADABLE,
            (2, "The bundle is damaged, or the command line is wrong"),
            (3, "There is no such output"),
        ],
    },
    Page {
        command: "strata bundle extract",
        examples: &["strata bundle extract web1.bundle --root preview"],
        common: &["root"],
        statuses: &[
            SUCCESS,
            (1, "A file cannot be read or written"),
            (2, "The bundle is damaged, or the command line is wrong"),
        ],
    },
    Page {
        command: "strata bundle diff",
        examples: &[
            "strata bundle diff old.bundle web1.bundle",
            "strata bundle diff deployed bundles --format markdown",
        ],
        common: &["format", "stat"],
        statuses: &[
            (0, "Nothing differs"),
            UNREADABLE,
            (2, "A bundle is damaged, or the command line is wrong"),
            (4, "There are differences"),
        ],
    },
    Page {
        command: "strata bundle verify",
        examples: &["strata bundle verify web1.bundle"],
        common: &[],
        statuses: &[
            (0, "The bundle is whole"),
            UNREADABLE,
            (2, "A byte has changed, or the command line is wrong"),
        ],
    },
    Page {
        command: "strata merge",
        examples: &[
            "strata merge default.yaml live.yaml",
            "strata merge default.yaml live.yaml --blame",
            "strata merge default.yaml live.yaml --format env",
            "strata merge values.yaml secrets.yaml --reveal --format json",
        ],
        common: &["format", "blame", "reveal"],
        statuses: &[SUCCESS, (1, "A file cannot be read or decrypted"), INVALID],
    },
    Page {
        command: "strata fmt",
        examples: &["strata fmt", "strata fmt --check modules", "strata fmt --diff main.tf"],
        common: &["check", "diff"],
        statuses: &[
            SUCCESS,
            (1, "A file cannot be read or written"),
            (2, "A file has a syntax error, or the command line is wrong"),
            (4, "With `--check`: a file is not formatted"),
        ],
    },
    Page {
        command: "strata query",
        examples: &[
            "strata query 'resource.aws_instance.*.ami'",
            "strata query '**.containers[name=web].image' k8s --format table",
            "strata query 'resource.*.*' --if 'count > 1'",
        ],
        common: &["if", "exclude", "format"],
        statuses: &[
            (0, "Success, also without a match"),
            UNREADABLE,
            (2, "A file has an error, or the command line is wrong"),
        ],
    },
    Page {
        command: "strata edit",
        examples: &[
            "strata edit main.tf get module.web.version",
            "strata edit main.tf set module.web.version 5.1.0",
            "strata edit data rm 'profile::legacy' --diff",
            "strata edit common.yaml set 'ntp::servers[+]' ntp3.example.com",
        ],
        common: &["diff", "string", "raw", "existing", "exclude"],
        statuses: &[
            SUCCESS,
            (1, "A file cannot be read or written"),
            (2, "A file has an error, or the command line is wrong"),
            (3, "The path is in no file"),
        ],
    },
    Page {
        command: "strata convert",
        examples: &[
            "strata convert main.tf --to json",
            "strata convert values.yaml --to hcl",
            "strata convert - --from json --to hcl --for terraform < main.tf.json",
        ],
        common: &["to", "from", "for", "plain"],
        statuses: &[
            SUCCESS,
            UNREADABLE,
            (2, "The input cannot be converted, or the command line is wrong"),
        ],
    },
    Page {
        command: "strata eval",
        examples: &[
            "strata eval 'upper(\"web\")'",
            "strata eval local.name --explain --var-file live.tfvars",
            "strata eval --expand --format yaml",
            "strata eval 'port + 1' --scope vars.yaml",
        ],
        common: &["var-file", "scope", "explain", "show-type", "format"],
        statuses: &[
            SUCCESS,
            UNREADABLE,
            (2, "The expression, a file or the command line is wrong"),
        ],
    },
    Page {
        command: "strata console",
        examples: &[
            "strata console",
            "strata console modules/network --var-file live.tfvars",
            "echo 'port + 1' | strata console --var port=80",
        ],
        common: &["var-file", "scope", "var"],
        statuses: &[
            SUCCESS,
            UNREADABLE,
            (2, "Piped input has an error, or the command line is wrong"),
        ],
    },
    Page {
        command: "strata resolve",
        examples: &[
            "strata resolve data.yaml role=web",
            "strata resolve data.yaml --system-facts --explain",
            "strata resolve kv://CCM/data --query db.port",
        ],
        common: &["facts", "system-facts", "query", "explain", "format"],
        statuses: &[
            SUCCESS,
            (1, "A file or a server cannot be read"),
            (2, "The document breaks a rule, or the input is wrong"),
        ],
    },
    Page {
        command: "strata render",
        examples: &[
            "strata render manifest.yaml",
            "strata render motd.jet --data-file data.yaml --fact role=web",
        ],
        common: &["data-file", "fact", "engine"],
        statuses: &[
            SUCCESS,
            (1, "A file or a server cannot be read"),
            (2, "The template, the manifest or the command line is wrong"),
        ],
    },
    Page {
        command: "strata explain",
        examples: &[
            "strata explain never-wins",
            "strata explain hcl-single-quote",
            "strata explain",
        ],
        common: &[],
        statuses: &[SUCCESS, (2, "There is no such code")],
    },
    Page {
        command: "strata man",
        examples: &["strata man lookup | man -l -", "strata man --out-dir ~/.local/share/man/man1"],
        common: &["out-dir"],
        statuses: &[SUCCESS, (1, "A page cannot be written"), (2, "There is no such command")],
    },
    Page {
        command: "strata completions",
        examples: &[
            "source <(strata completions bash)",
            "source <(strata completions zsh)",
            "strata completions fish | source",
            "strata completions powershell | Out-String | Invoke-Expression",
        ],
        common: &[],
        statuses: &[SUCCESS, (2, "There is no such shell")],
    },
];
