"""Stores in NATS as administrators run it: with limits, permissions and buckets of their own."""

import json
import random
from typing import Any

from lab import Host, Lab
from servers import Nats

# The headers of `nats kv del` and `nats kv purge`.
DELETE = ["KV-Operation: DEL"]
PURGE = ["KV-Operation: PURGE", "Nats-Rollup: sub"]


def configure(lab: Lab, version: int, size: int) -> None:
    """Each bundle has a little more than `size` bytes."""
    (lab.site / "large").write_bytes(random.Random(version).randbytes(size))
    lab.configure(version, 'resource "file" "large" {\npath = "/srv/large"\nsource = asset("large")\n}')


def follows(host: Host, store: str) -> None:
    host.once(store).exits(0)
    assert host.path("/srv/large").read_bytes() == (host.lab.site / "large").read_bytes()


def settings_of(nats: Nats, bucket: str) -> Any:
    return nats.request(f"$JS.API.STREAM.INFO.KV_{bucket}")["config"]


def edit(nats: Nats, bucket: str, **changes: object) -> None:
    nats.request(f"$JS.API.STREAM.UPDATE.KV_{bucket}", settings_of(nats, bucket) | changes)


def subjects(nats: Nats, keys: str) -> list[str]:
    info = nats.request("$JS.API.STREAM.INFO.KV_prod", {"subjects_filter": f"$KV.prod.{keys}"})
    return sorted(info["state"].get("subjects", []))


def test_a_cluster_of_two_with_limits(lab: Lab) -> None:
    settings = """
        max_payload: 256KB
        no_auth_user: sized
        accounts {
          SIZED { users: [{user: sized, password: x}], jetstream {max_file: 4MB, max_bytes_required: true} }
          SMALL { users: [{user: small, password: x}], jetstream {max_file: 400KB} }
        }
    """
    nats, host = Nats(lab, 2, settings).start(), lab.host("web1").with_facts()
    configure(lab, 1, 600_000)
    lab.publish(nats.store).exits(0)
    bucket = settings_of(nats, "prod")
    assert (bucket["num_replicas"], bucket["max_bytes"], bucket["discard"]) == (2, 1 << 20, "new")
    follows(host, nats.store)
    assert lab.standings(nats.store) == {"web1": "changed"}

    configure(lab, 2, 600_000)
    lab.publish(nats.store).exits(1).says("bucket `prod` is full", "--max-bucket-size")
    lab.publish(nats.store.replace("//", "//small:x@")).exits(1).says("has no storage left")
    newcomer = lab.host("new")
    newcomer.key.write_bytes(host.key.read_bytes())
    newcomer.once(nats.store, "--node", "web1").exits(0)
    assert newcomer.read("/srv/first") == "1 on web1\n"

    # Pruning also frees the chunks of the upload that did not fit.
    configure(lab, 3, 100)
    lab.publish(nats.store, "--keep", "1").exits(0)
    assert nats.request("$JS.API.STREAM.INFO.KV_prod")["state"]["bytes"] < 20_000
    follows(host, nats.store)


def test_an_administrator_makes_buckets_and_deletes_keys(lab: Lab) -> None:
    nats, host = Nats(lab).start(), lab.host("web1").with_facts()
    for name in ["prod", "prod-reports"]:
        stream = {"name": f"KV_{name}", "subjects": [f"$KV.{name}.>"], "allow_rollup_hdrs": True}
        limits = {"max_msgs_per_subject": 5, "max_msg_size": 20_000, "max_bytes": 10**7, "max_age": 3600 * 10**9}
        nats.request(f"$JS.API.STREAM.CREATE.KV_{name}", {**stream, **limits, "allow_direct": False})
    configure(lab, 1, 50_000)
    lab.publish(nats.store).exits(1).says("bucket `prod` has a TTL")
    edit(nats, "prod", max_age=0)
    lab.publish(nats.store).exits(1).says("bucket `prod` discards values")
    edit(nats, "prod", discard="new")
    lab.publish(nats.store).exits(0)
    follows(host, nats.store)
    follows(host, nats.store)
    assert lab.standings(nats.store) == {"web1": "current"}

    for version, removal in [(2, DELETE), (3, PURGE)]:
        for name in ["web1", "gone"]:
            nats.request(f"$KV.prod-reports.{name}", headers=removal)
        assert lab.standings(nats.store) == {"web1": "never_seen"}
        nats.request("$KV.prod.index", headers=removal)
        host.once(nats.store).exits(1).says("no release")
        configure(lab, version, 50_000)
        lab.publish(nats.store, "--sequence", f"{version}0").exits(0)
        for chunk in subjects(nats, "objects.*.*.2"):
            nats.request(chunk, headers=removal)
        host.once(nats.store).exits(1).says("is missing from the store")
        lab.publish(nats.store, "--keep", "1").exits(0)
        follows(host, nats.store)
        assert len(subjects(nats, "objects.*.*.2")) == 1
        edit(nats, "prod", allow_direct=True)


def test_the_permissions_in_the_manual_are_enough(lab: Lab) -> None:
    read = ["$JS.API.STREAM.MSG.GET.KV_prod", "$JS.API.DIRECT.GET.KV_prod.>"]
    create = [f"$JS.API.STREAM.{verb}.KV_{name}" for verb in ["INFO", "CREATE"] for name in ["prod", "prod-reports"]]
    publish = [*read, *create, "$KV.prod.>", "strata.prod.released"]
    reports = [f"$JS.API.CONSUMER.{verb}.KV_prod-reports.>" for verb in ["CREATE", "DELETE"]]
    allowed = {"agent": [*read, "$KV.prod-reports.web1"], "publisher": publish, "watcher": read + reports}
    allowed["pruner"] = [*publish, *reports, "$JS.API.STREAM.PURGE.KV_prod"]
    listen = ["_INBOX.>", "strata.prod.released"]
    users = [
        {"user": user, "password": "x", "permissions": {"publish": allowed[user], "subscribe": listen}}
        for user in allowed
    ]
    nats = Nats(lab, settings=f"authorization {{ users: {json.dumps(users)} }}").start()
    store = {user: nats.store.replace("//", f"//{user}:x@") for user in allowed}
    host = lab.host("web1").with_facts()
    for version in [1, 2]:
        configure(lab, version, 100)
        lab.publish(store["publisher"]).exits(0)
    lab.publish(store["pruner"], "--keep", "1").exits(0)
    follows(host, store["agent"])
    assert lab.standings(store["watcher"]) == {"web1": "changed"}
    denials = [line for line in nats.jobs[4222].log().splitlines() if "Violation" in line]
    assert all("publisher" in line and "CONSUMER.CREATE.KV_prod-reports" in line for line in denials), denials
    lab.publish(store["agent"]).exits(1).says("denied the request")
    lab.strata("status", "--from", store["publisher"]).exits(1).says("denied the request")
