"""The modules of the library for the system, with the real programs."""

import json
from pathlib import Path

from lab import SECRET, Host, Lab, Result, soon
from systemd import server
from test_recipes import knock

# A project without resources cannot be deployed.
ANCHOR = 'resource "file" "anchor" {\npath = "/srv/anchor"\ncontent = ""\n}\n'


class Expression(str):
    """An argument that is written as HCL, and not as a string."""


class Project:
    """The root module of a lab's site, for the host `web1`."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.blocks: dict[str, str] = {}

    def call(self, module: str, label: str = "", /, **arguments: object) -> None:
        """Adds a call of a module, or replaces the one with this label."""
        lines = [f'source = "strata::{module}"']
        for name, value in arguments.items():
            lines.append(f"{name} = {value if isinstance(value, Expression) else json.dumps(value)}")
        self.blocks[label or module] = "\n".join([f'module "{label or module}" {{', *lines, "}\n"])

    def deploy(self, *words: str) -> Result:
        (self.lab.site / "main.hcl").write_text(ANCHOR + "".join(self.blocks.values()))
        return self.lab.strata("deploy", "--node", "web1", *words)

    def converge(self, *words: str) -> Result:
        """Applies the project, and checks that nothing is left to do."""
        result = self.deploy("--yes", *words).exits(0)
        self.deploy("--plan", *words).exits(0)
        return result

    def repair(self, *resources: str) -> None:
        self.deploy("--plan").exits(4).says(*resources)
        self.converge()

    def undo(self) -> Result:
        self.blocks.clear()
        return self.converge("--prune")

    def refuses(self, status: int, message: str, module: str, /, **arguments: object) -> None:
        self.call(module, "refused", **arguments)
        self.deploy("--yes").exits(status).says(message)
        del self.blocks["refused"]


def secret(text: str) -> Expression:
    return Expression(f"sensitive({json.dumps(text)})")


def install(host: Host, *packages: str) -> None:
    """For a host without systemd."""
    host.write("/etc/apt/sources.list", "deb [trusted=yes] file:/ pool/\n")
    host.sh(f"apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install -y {' '.join(packages)}")


def test_replace(lab: Lab) -> None:
    host = lab.host("web1").with_sshd()
    project = Project(lab)
    before = "a = https://old/x\nb = http://old/x?a&b\\c\n# it's $(so)\nc = http://old/ http://old/"
    host.write("/srv/real", before)
    host.sh("chown app /srv/real; chmod 640 /srv/real; ln -s real '/srv/a file'")

    project.call("replace", path="/srv/a file", pattern="http://(old)/", replacement="https://\\1/&\\\\")
    project.deploy("--plan", "--show-diff", "all").exits(4).says("2: b = http://old/x")
    project.converge()
    after = before.replace("http://old/", "https://old/&\\")
    assert host.read("/srv/real") == after
    assert host.sh("stat -c '%U %a' /srv/real") == "app 640\n"

    host.write("/srv/real", before)
    project.repair("script.replace")
    host.write("/srv/public", "old\n")
    project.refuses(1, "its own result", "replace", path="/srv/public", pattern="old", replacement="older")
    project.refuses(1, "`get` failed", "replace", path="/srv/missing", pattern="old")
    project.refuses(1, "`get` failed", "replace", path="/srv/real", pattern="(")
    project.refuses(2, "one line", "replace", path="/srv/real", pattern="a\nb")
    assert host.read("/srv/real") == after

    project.blocks.clear()
    host.write("/srv/real", f"first\n{after}")
    project.deploy("--yes", "--prune", "--show-diff", "all").exits(0).says("changed or moved")
    assert host.read("/srv/real") == f"first\n{after}"
    host.write("/srv/real", after.replace("it's", "edited"))
    project.undo()
    assert host.read("/srv/real") == before.replace("it's", "edited")

    host.write("/srv/login", "word planted-old-secret\n")
    for word in "planted-first-secret", "planted-second-secret":
        project.call("replace", path="/srv/login", pattern="^word .*", replacement=secret(f"word {word}"))
        project.repair("script.replace")
        assert host.read("/srv/login") == f"word {word}\n"
    project.undo()
    assert host.read("/srv/login") == "word planted-old-secret\n"


def test_a_secret_and_a_certificate(lab: Lab) -> None:
    host = lab.host("web1", layers=["library"]).with_sshd()
    install(host, "openssl")
    project = Project(lab)
    paths = {"path": "/srv/tls/site.pem", "key_path": "/srv/tls/site.key"}

    def verify(option: str) -> None:
        host.sh(f"openssl verify -CAfile /srv/tls/site.pem {option} /srv/tls/site.pem")

    project.blocks["directory"] = 'resource "directory" "tls" { path = "/srv/tls" }\n'
    project.blocks["subscriber"] = """
        resource "exec" "subscriber" {
          command     = "sh -c 'echo refreshed >>/srv/log'"
          refreshonly = true
          subscribe   = [module.certificate.certificate]
        }
    """
    project.call("secret", path="/srv/tls/token", owner="app")
    project.call("certificate", **paths, names=["example.com", "10.0.0.1"], key_group="app", key_mode="0640")
    project.deploy("--plan").exits(4)
    lab.strata("deploy", "--node", "web1", stdin="y\n").exits(0)
    project.converge()
    token = host.path("/srv/tls/token").read_text()
    key = host.read("/srv/tls/site.key")
    assert len(token) == 32 and token.isalnum()
    assert host.sh("cd /srv/tls; stat -c '%U:%G %a' *") == "root:app 640\nroot:root 644\napp:root 600\n"
    verify("-verify_hostname example.com -verify_ip 10.0.0.1")
    assert host.read("/srv/log") == "refreshed\n"

    host.sh("""
        cd /srv/tls; chmod 644 token
        openssl req -x509 -key site.key -days 5 -subj /CN=a -addext subjectAltName=DNS:example.com,IP:10.0.0.1 >site.pem
    """)
    project.repair("file.permissions", "script.certificate")
    host.sh("openssl x509 -in /srv/tls/site.pem -checkend 30000000")

    project.call("secret", path="/srv/tls/token", length=64)
    project.call("certificate", **paths, names=["*.example.org"])
    project.converge()
    verify("-verify_hostname www.example.org")

    host.sh("""
        cd /srv; openssl req -x509 -newkey ed25519 -nodes -keyout ca.key -subj /CN=ca >ca.pem
        openssl req -x509 -key ca.key -CA ca.pem -CAkey ca.key -subj /CN=bought >bought.pem
    """)
    project.refuses(1, "not self-signed", "certificate", path="/srv/bought.pem", key_path="/srv/ca.key", names=["a"])

    project.undo()
    verify("-verify_hostname www.example.org")
    assert (host.read("/srv/tls/token"), host.read("/srv/tls/site.key")) == (token, key)
    assert not any(token in output for output in lab.outputs)
    host.sh("! grep -rqFf /srv/tls/token /var/lib/strata")


def test_the_settings_of_a_system(lab: Lab) -> None:
    host = lab.host("web1", layers=["library"]).with_sshd()
    install(host, "locales")
    project = Project(lab)
    question = {"package": "shop", "question": "shop/title"}
    files = "cat /etc/hostname /etc/timezone /etc/locale.gen /etc/default/locale"
    everything = f"{files}; uname -n; date +%Z; locale -a; debconf-show shop locales | cut -c 3- | sort"
    before = host.sh(everything)

    project.call("hostname", name="shop.example.com")
    project.call("timezone", zone="Asia/Tokyo")
    project.call("locale", name="de_DE.UTF-8", default=True)
    project.call("debconf", **question, value="it's #1 \\t $HOME")
    project.call("debconf", "password", package="shop", question="shop/word", type="password", value=SECRET)
    project.call(
        "debconf", "known", package="locales", question="locales/default_environment_locale", type="select", value="C"
    )
    project.deploy("--plan").exits(4).says("+Asia/Tokyo", "+answer: it's")
    project.converge()
    assert host.sh("uname -n; cat /etc/hostname") == "shop.example.com\n" * 2
    assert host.sh("date +%Z; cat /etc/timezone") == "JST\nAsia/Tokyo\n"
    assert host.sh(". /etc/default/locale; export LANG; date -d 2000-01-03 +%A") == "Montag\n"
    assert "shop/title: it's #1 \\t $HOME\n" in host.sh("debconf-show shop")
    assert SECRET in host.path("/var/cache/debconf/passwords.dat").read_text()

    host.sh("""
        hostname other; ln -sf /usr/share/zoneinfo/Europe/Rome /etc/localtime; rm /usr/lib/locale/locale-archive
        echo shop shop/title string other | debconf-set-selections
    """)
    project.repair("script.hostname", "script.timezone", "script.locale", "script.answer")

    project.call("hostname", name="shop2")
    project.call("timezone", zone="UTC")
    project.call("locale", "second", name="fr_FR.ISO-8859-15@euro")
    project.call("debconf", **question, value="")
    project.converge()
    assert host.sh("uname -n; date +%Z; LANG=fr_FR.ISO-8859-15@euro date -d 2000-01-03 +%A") == "shop2\nUTC\nlundi\n"

    project.refuses(1, "xx_XX", "locale", name="xx_XX.UTF-8")
    project.refuses(2, "64 letters", "hostname", name="-F/etc/passwd")
    project.call("timezone", zone="Europe/Nowhere")
    project.deploy("--yes").exits(1).says("has no zone")

    project.undo()
    assert host.sh(everything) == before


def test_known_hosts_alternatives_and_acls(lab: Lab) -> None:
    host = lab.host("web1", layers=["library"]).with_sshd()
    install(host, "acl")
    project = Project(lab)
    own_key = Path(f"{host.key}.pub").read_text()
    other_key = Path(f"{lab.key}.pub").read_text()
    host.sh("""
        mkdir '/srv/a b'; setfacl -m g:app:r-- '/srv/a b'
        update-alternatives --install /usr/bin/answer answer /bin/true 20
        update-alternatives --install /usr/bin/answer answer /bin/false 10
    """)
    everything = "getfacl -a '/srv/a b'; update-alternatives --get-selections; cat /etc/ssh/ssh_known_hosts || true"
    before = host.sh(everything)
    login = "ssh -o BatchMode=yes 127.0.0.1 2>&1 || true"

    project.call("known_host", host="127.0.0.1", key=own_key)
    project.call("known_host", "port", host="git.example.com", port=2222, key=other_key)
    project.call("alternative", name="answer", path="/bin/false")
    project.call("alternative", "own", name="say", path="/bin/echo", link="/usr/bin/say")
    project.call("acl", path="/srv/a b", user="app", permissions="rwx")
    project.call("acl", "group", path="/srv/a b", group="app", permissions="r-x")
    project.call("acl", "default", path="/srv/a b", user="admin", permissions="rw-", default=True)
    project.converge()
    assert "Permission denied" in host.sh(login)
    host.sh("ssh-keygen -F '[git.example.com]:2222' -f /etc/ssh/ssh_known_hosts")
    assert host.sh("answer || say no") == "no\n"
    host.sh("runuser -u app touch '/srv/a b/new'; runuser -u admin -- test -w '/srv/a b/new'")

    host.sh("""
        sed -i /127/d /etc/ssh/ssh_known_hosts; setfacl -x u:app '/srv/a b'
        update-alternatives --auto answer; update-alternatives --remove-all say
    """)
    project.repair("line.key", "script.entry", "script.selection", "script.registration")

    project.call("known_host", host="127.0.0.1", key=other_key)
    project.call("known_host", "port", host="git.example.com", port=2222, key=other_key, ensure="absent")
    project.call("alternative", name="answer", path="/bin/true")
    project.call("acl", path="/srv/a b", user="app", permissions="---")
    project.converge()
    assert host.read("/etc/ssh/ssh_known_hosts") == f"127.0.0.1 {other_key}"
    host.sh("answer; ! runuser -u app ls '/srv/a b'")

    project.refuses(1, "no alternatives", "alternative", name="unknown", path="/bin/true")
    project.refuses(1, "`get` failed", "acl", path="/srv/missing", user="app", permissions="rwx")
    project.refuses(2, "either `user` or `group`", "acl", path="/srv", permissions="rwx")

    project.undo()
    assert host.sh(everything) == before
    assert "admin" not in host.sh("getfacl '/srv/a b'")

    project.call("acl", path="/srv/a b", group="app", ensure="absent")
    project.converge()
    project.undo()
    assert "app" not in host.sh("getfacl '/srv/a b'")


def test_modules_arrive_and_leave_with_their_packages(lab: Lab) -> None:
    host = lab.host("web1", layers=["library"]).with_sshd()
    install(host)
    project = Project(lab)
    project.blocks["packages"] = """
        resource "package" "all" {
          for_each   = toset(["acl", "cron", "locales", "openssl"])
          name       = each.key
          depends_on = [module.debconf]
        }
    """
    packages = Expression("[resource.package.all]")
    question = "locales/locales_to_be_generated"
    project.call("debconf", package="locales", question=question, type="multiselect", value="de_DE.UTF-8 UTF-8")
    project.call("locale", name="de_DE.UTF-8", default=True, depends_on=packages)
    project.call("acl", path="/srv", user="app", permissions="rwx", depends_on=packages)
    project.call("certificate", path="/srv/a.pem", key_path="/srv/a.key", names=["a"], depends_on=packages)
    project.call("cron_job", name="a", schedule="@daily", command=secret(f"echo {SECRET}"), depends_on=packages)
    project.deploy("--plan").exits(4)
    lab.strata("deploy", "--node", "web1", stdin="y\n").exits(0)
    project.deploy("--plan").exits(0)
    assert host.sh("stat -c %a /etc/cron.d/a") == "600\n"

    project.undo()
    assert host.read("/usr/bin/setfacl") is None and host.read("/usr/sbin/cron") is None


def test_cron_and_ufw(lab: Lab) -> None:
    host = lab.host("web1", layers=["library", "systemd"])
    with server(host) as system:
        system.sh("apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install -y cron ufw")
        project = Project(lab)
        command = 'echo "$WORDS" $(id -un) $(date -d 2000-01-03 +%Y-\\%m) >/var/tmp/beat'
        job = {"name": "beat", "command": command, "user": "admin", "environment": {"WORDS": "it's me"}}
        project.call("cron_job", **job, schedule="* * * * *")
        project.call("cron_job", "other", name="other", command="true", schedule="*/5 1-3,23 * Jan mon-fri")
        project.refuses(2, "A schedule is", "cron_job", name="a", command="true", schedule="61 * * * *")
        project.refuses(2, "Cron ignores", "cron_job", name="a.sh", command="true", schedule="@daily")
        project.refuses(1, "no rule allows SSH", "ufw")
        system.sh("crontab -n /etc/cron.d/other; ufw allow 81/tcp comment 'by hand'")
        everything = "ufw status; ufw show added | cut -d ' ' -f -3; cat /etc/default/ufw"
        before = system.sh(everything)

        after_ssh = Expression("[module.ssh]")
        project.call("ufw_rule", "ssh", port=22)
        ports = {"port": 8000, "last_port": 8010, "interface": "eth0", "from": "10.77.0.9/16"}
        project.call("ufw_rule", "range", **ports)
        project.call("ufw_rule", "ipv6", port=53, protocol="udp", direction="out", to="2001:DB8:0::1")
        project.call("ufw_rule", "address", port=None, protocol="any", action="reject", **{"from": "192.0.2.1/32"})
        project.call("ufw_rule", "known", port=81, action="deny")
        project.call("ufw", depends_on=after_ssh)
        host.write("/etc/ssh/sshd_config.d/port.conf", "Port 2222\n")
        project.deploy("--yes").exits(1).says("no rule allows SSH")
        system.sh("rm /etc/ssh/sshd_config.d/port.conf")
        project.converge()
        assert [knock(host, port) for port in [80, 81, 8005]] == ["dropped", "dropped", "let in"]

        system.sh("ufw delete deny 81/tcp; ufw default allow incoming; rm /etc/cron.d/other")
        project.repair("script.rule", "script.ufw", "file.job")

        project.call("ufw_rule", "known", port=81, action="limit")
        project.call("ufw_rule", "range", **ports, ensure="absent")
        project.call("cron_job", "other", name="other", command="true", schedule="@daily", ensure="absent")
        project.converge()
        assert [knock(host, port) for port in [81, 8005]] == ["let in", "dropped"]
        assert host.read("/etc/cron.d/other") is None

        del project.blocks["ssh"]
        project.call("ufw")
        project.deploy("--yes", "--prune").exits(0).says("SSH may need")
        assert knock(host, 22) == "let in"
        project.call("ufw_rule", "ssh", port=22)
        project.call("ufw", depends_on=after_ssh)
        project.converge()

        assert soon("the job of cron", lambda: host.read("/var/tmp/beat")) == "it's me admin 2000-01\n"
        project.undo()
        assert system.sh(everything) == before
        assert host.read("/etc/cron.d/beat") is None


def test_firewalld(lab: Lab) -> None:
    host = lab.host("web1", layers=["library", "systemd"])
    with server(host) as system:
        system.sh("apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install -y dbus firewalld")
        project = Project(lab)
        system.sh("systemctl stop firewalld")
        project.refuses(1, "`get` failed", "firewalld", port=80)
        system.sh("systemctl start dbus firewalld; firewall-cmd --add-port=81/tcp")
        everything = "firewall-cmd --list-all-zones; firewall-cmd --permanent --list-all-zones"
        before = system.sh(everything)

        def is_let_in(port: int) -> bool:
            try:
                return knock(host, port) == "let in"
            except OSError:
                return False

        project.call("firewalld", service="http")
        project.call("firewalld", "known", port=81)
        project.call("firewalld", "zone", port=8000, last_port=8010, protocol="udp", zone="work")
        project.converge()
        system.sh("firewall-cmd --reload; firewall-cmd --zone=work --query-port=8005/udp")
        assert [is_let_in(port) for port in [80, 81, 443]] == [True, True, False]

        system.sh("firewall-cmd --remove-service=http")
        project.repair("script.opening")
        project.refuses(1, "INVALID_SERVICE", "firewalld", service="unknown")

        project.call("firewalld", service="https")
        project.converge("--prune")
        assert [is_let_in(port) for port in [80, 443]] == [False, True]
        project.undo()
        assert system.sh(everything) == before

        project.call("firewalld", port=22)
        project.call("firewalld", "ssh", service="ssh", ensure="absent", depends_on=Expression("[module.firewalld]"))
        project.converge()
        del project.blocks["firewalld"]
        project.call("firewalld", "ssh", service="ssh", ensure="absent")
        project.deploy("--yes", "--prune").exits(0).says("SSH may need")
        assert is_let_in(22)
