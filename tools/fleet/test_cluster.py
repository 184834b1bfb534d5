"""`examples/cluster` under steady requests, with Debian's HAProxy, Redis, OpenSSH and systemd."""

import shutil
import signal
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager

from lab import REPOSITORY, SECRET, Host, Lab, soon
from systemd import Systemd, server

ROLES = {"db1": "database", "lb1": "balancer", "web1": "web", "web2": "web", "web3": "web"}

# Counts the connections of one deployment, and kills it before one of them, or during it.
KILLER = """#!/bin/sh
case " $* " in *" -G "*) exec ssh "$@" ;; esac
echo >>../connections
if [ "$(wc -l <../connections)" -ge "$1" ]; then
    [ "$2" = during ] || { kill -9 $PPID; exit 1; }
    (sleep 0.5; kill -9 $PPID) </dev/null >/dev/null 2>&1 &
fi
shift 2
exec ssh "$@"
"""


class Cluster:
    def __init__(self, lab: Lab, stack: ExitStack) -> None:
        self.lab = lab
        shutil.copytree(REPOSITORY / "examples/cluster", lab.site, dirs_exist_ok=True)
        self.hosts: dict[str, Host] = {name: lab.host(name, layers=["cluster", "systemd"]) for name in ROLES}
        self.systems: dict[str, Systemd] = {
            name: stack.enter_context(server(host)) for name, host in self.hosts.items()
        }
        for name in ["db1", "lb1", "web1", "web2"]:
            self.add(name)
        self.greet("v0")
        lab.strata("deploy", "--yes").exits(0).says("4 changed")
        lab.strata("deploy", "--plan").exits(0)

    def add(self, name: str) -> None:
        (self.lab.site / f"facts/{name}.yaml").write_text(f"role: {ROLES[name]}\naddress: {self.hosts[name].address}\n")

    def retire(self, name: str) -> None:
        (self.lab.site / f"facts/{name}.yaml").unlink()

    def greet(self, greeting: str) -> None:
        self.greeting = greeting
        (self.lab.site / "layers/common.yaml").write_text(f"greeting: {greeting}\ndatabase_password: {SECRET}\n")

    def get(self) -> str:
        """Returns a text such as `v1 from web2`."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{self.hosts['lb1'].address}/", timeout=60) as response:
            page: str = response.read().decode()
        assert ", visitor " in page, f"the page is not whole: {page!r}"
        return page.split(",")[0]

    def pool(self) -> dict[str, str]:
        """Returns the status of each backend, as HAProxy has it."""
        table = self.systems["lb1"].sh("echo 'show stat' | socat - /run/haproxy/admin.sock")
        rows = [line.split(",") for line in table.splitlines()]
        return {row[1]: row[17].split()[0] for row in rows if row[0] == "web" and row[1] != "BACKEND"}

    def check(self) -> None:
        """Each web host of the site serves the last greeting, and no other host does."""
        names = sorted(file.stem for file in (self.lab.site / "facts").glob("web*"))
        soon("the pool", lambda: self.pool() == dict.fromkeys(names, "UP"), 20)
        expected = {f"{self.greeting} from {name}" for name in names}
        soon("an answer of each host", lambda: {self.get() for _ in range(8)} == expected, 20)
        for name in ["db1", "lb1", *names]:
            self.systems[name].sh("strata status")

    @contextmanager
    def requests(self) -> Iterator[list[str]]:
        """Sends requests one after the other, and collects the failures."""
        failures: list[str] = []
        answers: list[str] = []
        stop = threading.Event()

        def send() -> None:
            # Without a pause, the requests would take a whole core.
            while not stop.wait(0.02):
                try:
                    answers.append(self.get())
                except Exception as error:
                    failures.append(repr(error))
                    time.sleep(0.05)

        client = threading.Thread(target=send)
        client.start()
        try:
            yield failures
        finally:
            stop.set()
            client.join()
        print(f"{len(answers)} answers, {len(failures)} failures")
        assert len(answers) > 20


@contextmanager
def cluster(lab: Lab) -> Iterator[Cluster]:
    with ExitStack() as stack:
        yield Cluster(lab, stack)


def test_hosts_come_change_and_go_without_a_failed_request(lab: Lab) -> None:
    with cluster(lab) as site:
        with site.requests() as failures:
            site.add("web3")
            lab.strata("deploy", stdin="y\n").exits(0).says(f"+    server web3 {site.hosts['web3'].address}:8080")
            site.check()

            site.greet("v1")
            lab.strata("deploy", "--yes").exits(0).says("3 changed")
            site.check()

            # A host that fails stays out of the pool, even through a reload of the balancer.
            site.greet("v2")
            sabotage = "/etc/systemd/system/app.service.d/sabotage.conf"
            site.hosts["web1"].write(sabotage, "[Service]\nEnvironment=PATH=/nowhere\n")
            lab.strata("deploy", "--yes").exits(1).says("stays drained", "3 not started")
            site.retire("web2")
            lab.strata("deploy", "--yes", "--node", "lb1").exits(0)
            soon("the reload", lambda: site.pool() == {"web1": "MAINT", "web3": "UP"})
            site.systems["web1"].sh(f"rm {sabotage}; systemctl daemon-reload; systemctl restart app")
            lab.strata("deploy", "--yes").exits(0)
            site.systems["web2"].sh("systemctl stop app")
            site.check()
        assert not failures, failures

        # Without the steps, the same update does lose requests.
        settings = lab.site / "strata.toml"
        settings.write_text(settings.read_text().replace("|| pool", "|| : pool"))
        with site.requests() as failures:
            for number in range(20):
                site.greet(f"unguarded{number}")
                lab.strata("deploy", "--yes").exits(0)
                if failures:
                    break
        assert failures


def kill_at_each_step(site: Cluster, change: Callable[[int], None], moment: str, stride: int = 1) -> int:
    """Makes a change again and again, and kills its deployment at ever later connections. Returns the kills."""
    lab = site.lab
    (lab.work / "bin/killer").write_text(KILLER)
    (lab.work / "bin/killer").chmod(0o755)
    kills = 0
    while True:
        change(kills)
        (lab.work / "connections").write_text("")
        # The first connection to each host only looks.
        connection = len(list((lab.site / "facts").iterdir())) + 1 + kills * stride
        result = lab.strata("deploy", "--yes", "--ssh", f"killer {connection} {moment}")
        if result.status == 0:
            site.check()
            return kills
        result.exits(-signal.SIGKILL)
        kills += 1
        lab.strata("deploy", "--yes").exits(0)
        site.check()


def killed_deployments(lab: Lab, moment: str) -> None:
    with cluster(lab) as site, site.requests() as failures:

        def retire_web3(_: int) -> None:
            site.add("web3")
            lab.strata("deploy", "--yes").exits(0)
            site.retire("web3")

        def add_web3(number: int) -> None:
            if number > 0:
                site.retire("web3")
                lab.strata("deploy", "--yes", "--node", "lb1").exits(0)
                site.systems["web3"].sh("systemctl stop app; rm -r /srv/app /etc/app.env /var/lib/strata")
            site.add("web3")

        kills = [
            kill_at_each_step(site, lambda number: site.greet(f"v{number + 1}"), moment),
            kill_at_each_step(site, add_web3, moment),
            kill_at_each_step(site, retire_web3, moment),
        ]
    print(f"kills: {kills}")
    assert not failures, failures
    assert all(kills)
    if moment == "before":
        # A web host that changes has six connections, the balancer two if it changes, and any other host one.
        assert kills == [2 * 6 + 2, 6 + 2 + 3, 2 + 3]


def test_a_killed_deployment_can_be_repeated(lab: Lab) -> None:
    """A host has six connections, so this stride meets another one each time."""
    with cluster(lab) as site, site.requests() as failures:
        kills = kill_at_each_step(site, lambda number: site.greet(f"v{number + 1}"), "before", stride=5)
    assert (kills, failures) == (3, [])


def slow_test_a_deployment_can_be_killed_before_each_step(lab: Lab) -> None:
    killed_deployments(lab, "before")


def slow_test_a_deployment_can_be_killed_during_each_step(lab: Lab) -> None:
    killed_deployments(lab, "during")
