"""What has left a project, as `deploy`, `publish` and the agent see it."""

from collections.abc import Iterator
from contextlib import contextmanager

from lab import Lab, soon
from systemd import Systemd, server
from test_deploy import fleet
from upgrade import managed_agent

EXTRA = 'resource "file" "extra" {\npath = "/srv/extra"\ncontent = "x"\n}'
NGINX = """
    resource "package" "nginx" {}
    resource "service" "nginx" {
      depends_on = [resource.package.nginx]
      health_check { command = "/usr/sbin/nginx -t" }
    }
"""
BAD_SITE = """
    resource "file" "zz_site" {
      path       = "/etc/nginx/conf.d/site.conf"
      content    = "no such directive;\\n"
      depends_on = [resource.package.nginx]
      notify     = [resource.service.nginx]
    }
"""
INCLUDED = """
    resource "file" "limits" {
      path       = "/etc/nginx/limits.conf"
      content    = "client_max_body_size 8m;\\n"
      depends_on = [resource.package.nginx]
      notify     = [resource.service.nginx]
    }
    resource "line" "include" {
      path   = "/etc/nginx/nginx.conf"
      line   = "include ${resource.file.limits.path};"
      after  = "^http"
      notify = [resource.service.nginx]
    }
"""
POSTGRESQL = """
    resource "package" "postgresql" {}
    resource "service" "postgresql" {
      name       = "postgresql@15-main"
      depends_on = [resource.package.postgresql]
    }
"""
BAD_SETTING = """
    resource "ini_setting" "buffers" {
      path       = "/etc/postgresql/15/main/postgresql.conf"
      setting    = "shared_buffers"
      value      = "plenty"
      depends_on = [resource.package.postgresql]
      notify     = [resource.service.postgresql]
    }
"""


def test_a_rollback_brings_a_broken_service_back(lab: Lab) -> None:
    host = managed_agent(lab, ["web", "systemd"])
    host.write("/etc/strata/signers", lab.sh(f"cat {lab.key}.pub"))
    with server(host) as systemd:
        systemd.sh("apt-get update -qq")
        (lab.site / "main.hcl").write_text(NGINX)
        lab.publish(lab.store).exits(0)
        systemd.sh("systemctl start strata-agent")
        lab.strata("status", "--from", lab.store, "--wait", "120").exits(0)

        (lab.site / "site.hcl").write_text(BAD_SITE)
        lab.publish(lab.store).exits(0)
        lab.strata("status", "--from", lab.store, "--wait", "120").exits(4).says("service.nginx")
        assert systemd.sh("systemctl is-active nginx || true") == "failed"

        lab.publish(lab.store, "--rollback").exits(0)
        soon("the rollback", lambda: host.last_run()["release"]["sequence"] == 3 and host.last_run()["finished"])
        assert [it["outcome"] for it in host.last_run()["resources"]] == ["removed", "modified"]
        assert (systemd.sh("systemctl is-active nginx"), host.read("/etc/nginx/conf.d/site.conf")) == ("active", None)

        (lab.site / "main.hcl").write_text("")
        (lab.site / "site.hcl").unlink()
        lab.publish(lab.store, "--prune", "--take-over", "site").exits(0)
        lab.strata("status", "--from", lab.store, "--wait", "120").exits(0)
        assert systemd.sh("systemctl is-active nginx || true") == "inactive"
        assert not host.path("/usr/sbin/nginx").exists()


@contextmanager
def rolled_back(lab: Lab, layer: str, good: str, bad: str) -> Iterator[Systemd]:
    """Releases `good`, adds `bad`, and rolls that back."""
    host = managed_agent(lab, [layer, "systemd"])
    host.write("/etc/strata/signers", lab.sh(f"cat {lab.key}.pub"))

    def wait_for(sequence: int) -> None:
        soon("the run", lambda: host.last_run()["release"]["sequence"] == sequence and host.last_run()["finished"])

    with server(host) as systemd:
        systemd.sh("apt-get update -qq")
        (lab.site / "main.hcl").write_text(good)
        lab.publish(lab.store).exits(0)
        systemd.sh("systemctl start strata-agent")
        lab.strata("status", "--from", lab.store, "--wait", "240").exits(0)
        (lab.site / "bad.hcl").write_text(bad)
        lab.publish(lab.store).exits(0)
        wait_for(2)
        assert any(it["outcome"] in ["created", "modified"] for it in host.last_run()["resources"])
        lab.publish(lab.store, "--rollback").exits(0)
        wait_for(3)
        assert "rolled back" not in lab.strata("status", "--from", lab.store, "--wait", "120").exits(0).out
        yield systemd


def test_a_rollback_takes_an_include_with_its_file(lab: Lab) -> None:
    with rolled_back(lab, "web", NGINX, INCLUDED) as systemd:
        assert systemd.sh("systemctl is-active nginx; grep -c limits /etc/nginx/nginx.conf || true") == "active\n0"
        assert systemd.host.read("/etc/nginx/limits.conf") is None


def test_a_rollback_takes_back_a_setting_of_postgresql(lab: Lab) -> None:
    with rolled_back(lab, "stack", POSTGRESQL, BAD_SETTING) as systemd:
        assert "invalid value" in systemd.sh("cat /var/log/postgresql/*; journalctl -u postgresql@15-main")
        assert systemd.sh("runuser -u postgres -- psql -Atc 'show shared_buffers'") == "128MB"


def test_a_prune_stops_a_unit_that_another_has_started(lab: Lab) -> None:
    units = r"""
        resource "file" "socket" {
          path    = "/etc/systemd/system/shop.socket"
          content = "[Socket]\nListenStream=/run/shop.sock\n[Install]\nWantedBy=sockets.target\n"
        }
        resource "file" "service" {
          path    = "/etc/systemd/system/shop.service"
          content = "[Unit]\nRequires=shop.socket\n[Service]\nExecStart=sh -c 'trap \"exit 1\" TERM; sleep 1d & wait'\n[Install]\nAlso=shop.socket\nWantedBy=multi-user.target\n"
        }
        resource "service" "shop" {
          for_each  = toset(["service", "socket"])
          name      = "shop.${each.key}"
          enable    = true
          subscribe = [resource.file.socket, resource.file.service]
        }
    """
    with server(lab.host("web1", layers=["systemd"])) as system:
        # The service fails when it stops, so systemd still knows it in the second round.
        for _ in range(2):
            (lab.site / "main.hcl").write_text(EXTRA + units)
            lab.strata("deploy", "--node", "web1", "--yes").exits(0)
            assert system.sh("systemctl is-active shop.socket shop.service") == "active\nactive"
            (lab.site / "main.hcl").write_text(EXTRA)
            lab.strata("deploy", "--node", "web1", "--yes", "--prune").exits(0)
            assert system.sh("systemctl list-units --quiet --state=active 'shop.*'; find /etc -name 'shop.*'") == ""


def test_deploy_and_the_agent_share_one_record(lab: Lab) -> None:
    (host,) = fleet(lab, 1)
    lab.configure(1, EXTRA)
    lab.strata("deploy", "--yes").exits(0)
    lab.configure(1)
    lab.publish(lab.store).exits(0)
    host.once(lab.store).exits(0).says("no longer managed: file.extra")
    lab.strata("status", "--from", lab.store).exits(0).says("no longer managed: file.extra", "1 current")

    # The bundles are the same, but the agent has something new to do.
    lab.publish(lab.store, "--prune").exits(0).says("published release 2")
    host.once(lab.store).exits(0)
    assert host.read("/srv/extra") is None


def test_a_host_without_changes_starts_its_record(lab: Lab) -> None:
    (host,) = fleet(lab, 1)
    lab.configure(1, EXTRA)
    lab.strata("deploy", "--yes").exits(0)
    host.sh("rm -r /var/lib/strata/managed")
    lab.strata("deploy", "--plan").exits(0)
    assert not host.path("/var/lib/strata/managed").exists()
    lab.strata("deploy").exits(0)

    lab.configure(1)
    lab.strata("deploy", "--prune").exits(0).says("file.extra (/srv/extra) stays: Strata did not create it")
    lab.strata("deploy", "--forget", "file.extra", stdin="y\n").exits(0).says("forgotten")
    assert lab.strata("deploy").exits(0).out == "1 host: 1 as desired\n"


def test_deploy_stops_where_a_name_and_a_record_disagree(lab: Lab) -> None:
    (host,) = fleet(lab, 1)
    site_file = lab.site / "strata.toml"
    lab.configure(1, EXTRA)
    lab.strata("deploy", "--yes").exits(0)

    site_file.write_text('[site]\nfacts = "facts"\n')
    lab.configure(2)
    lab.strata("deploy", "--yes", "--prune").exits(2).says('`project = "site"`')

    site_file.write_text('[site]\nproject = "shop"\nfacts = "facts"\n')
    lab.configure(2, EXTRA)
    lab.strata("deploy", "--yes").exits(1).says('`project = "site"`', "`--take-over site`")
    assert host.version() == 1
    lab.strata("deploy", "--take-over", "site", stdin="y\n").exits(0).says("taken over from `site`")

    lab.configure(2)
    lab.strata("deploy", "--yes", "--prune").exits(0)
    assert (host.version(), host.read("/srv/extra")) == (2, None)


def test_status_names_what_a_rollback_must_leave(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    for more in ["", EXTRA]:
        lab.configure(1, more)
        lab.publish(lab.store).exits(0)
        host.once(lab.store).exits(0)
    host.write("/srv/extra", "edited")
    lab.publish(lab.store, "--rollback", "1").exits(0)
    lab.publish(lab.store, "--rollback", "1").exits(0).says("no changes")
    host.once(lab.store).exits(0)
    line = "not rolled back: file.extra (/srv/extra): it has changed since Strata wrote it"
    host.strata("status").exits(0).says(line)
    lab.strata("status", "--from", lab.store).exits(0).says(line)

    lab.configure(1)
    lab.publish(lab.store, "--forget", "/srv/extra").exits(0)
    host.once(lab.store).exits(0)
    assert "rolled back" not in host.strata("status").exits(0).out
