"""After `publish` exits with 0, each host can get its bundle: with lost objects, prunes and changes of key."""

import re
import shutil
from pathlib import Path

from lab import Lab, Word
from stores import Stopped, bundle_of, entries, index, intact
from test_release import pair, run_all


def release(lab: Lab, *versions: int) -> None:
    for version in versions:
        lab.configure(version)
        lab.publish(lab.store).exits(0)


def publisher(lab: Lab, *words: Word) -> list[Word]:
    return [lab.program, "publish", "--to", lab.store, "--signing-key", lab.key, *words]


def names(lab: Lab, directory: str) -> set[str]:
    return {path.name for path in (lab.store / directory).iterdir()}


def test_lost_objects_are_uploaded_again(lab: Lab) -> None:
    pair(lab)
    release(lab, 1)
    for content in [None, b"", b"x" * bundle_of(lab, "web1").stat().st_size, b"x" * 100_000]:
        bundle = bundle_of(lab, "web1")
        bundle.unlink()
        if content is not None:
            bundle.write_bytes(content)
        lab.publish(lab.store, "--node", "web2").exits(1).says("lost the bundle of `web1`")
        lab.publish(lab.store).exits(0).says("1 uploaded again")
        assert run_all(lab, lab.store) == [1, 1]

    intact(lab, index(lab)["parts"][0]).unlink()
    lab.publish(lab.store, "--node", "web2").exits(1).says("lost a part")
    lab.publish(lab.store).exits(0)
    assert run_all(lab, lab.store) == [1, 1]


def test_a_store_that_went_back_in_time(lab: Lab) -> None:
    pair(lab)
    release(lab, 1)
    backup = (lab.store / "index").read_bytes()
    release(lab, 2, 3)
    assert run_all(lab, lab.store) == [3, 3]
    (lab.store / "index").unlink()
    lab.publish(lab.store).exits(1).says("`--sequence 4`")
    (lab.store / "index").write_bytes(backup)
    lab.publish(lab.store).exits(1).says("`--sequence 4`")

    # Now only the reports know.
    shutil.rmtree(lab.store / "releases")
    lab.publish(lab.store).exits(4).says("`web1`, `web2` will refuse release 2", "`--sequence 4`")
    lab.configure(4)
    lab.publish(lab.store, "--sequence", "40").exits(0)
    assert run_all(lab, lab.store) == [4, 4]
    lab.publish(lab.store, "--rollback").exits(0).says("published release 41", "it restores release 2")
    assert run_all(lab, lab.store) == [3, 3]


def test_a_prune_leaves_exactly_what_is_needed(lab: Lab) -> None:
    pair(lab)
    release(lab, 1, 2, 3)
    assert names(lab, "releases") == {"1", "2"}
    (lab.store / "objects/README").write_text("not ours")
    lab.configure(4)
    lab.publish(lab.store, "--keep", "0").exits(2)
    lab.publish(lab.store, "--node", "web1", "--keep", "1").exits(0).says("deleted 3 earlier releases")
    bundles = {entry["object"] for entry in entries(lab).values()}
    assert names(lab, "objects") == {"README", *bundles, *index(lab)["parts"]}
    assert run_all(lab, lab.store) == [4, 3]


def test_a_prune_overtakes_a_publisher(lab: Lab) -> None:
    pair(lab)
    release(lab, 1, 2)
    lab.configure(3)
    slow = Stopped(lab, "renameat", 1, *publisher(lab))
    back = Stopped(lab, "renameat", 1, *publisher(lab, "--rollback"))
    lab.configure(2)
    lab.publish(lab.store, "--keep", "1").exits(0).says("no changes", "deleted 1 earlier release")
    assert (slow.finish(), back.finish()) == (1, 1)
    assert run_all(lab, lab.store) == [2, 2]


def test_a_publisher_overtakes_a_prune(lab: Lab) -> None:
    one, _ = pair(lab)
    # Without a key, the same bundle gets the same name again.
    (lab.site / "facts/web1.json").write_text("{}")

    def configure(text: str) -> None:
        (lab.site / "main.hcl").write_text(f'resource "file" "a" {{\npath = "/srv/a"\ncontent = "{text}"\n}}')

    configure("old")
    lab.publish(lab.store).exits(0)
    configure("new")
    prune = Stopped(lab, "unlinkat", 1, *publisher(lab, "--keep", "1"))
    configure("newer")
    lab.publish(lab.store, "--keep", "2").exits(0)
    lab.publish(lab.store, "--rollback", "1").exits(2).says("no earlier release 1")
    configure("old")
    refusal = lab.publish(lab.store).exits(1).says("another `publish --keep` is deleting this bundle")
    assert (lab.store / re.findall(r"objects/\w+", refusal.err)[0]).exists()
    assert prune.finish() == 0
    one.once(lab.store).exits(0)
    lab.publish(lab.store).exits(0)
    one.once(lab.store).exits(0)
    assert one.read("/srv/a") == "old"


def test_keys_that_were_changed_by_hand(lab: Lab) -> None:
    one, two = pair(lab)
    renew = "cd /etc/ssh; rm ssh_host_*; ssh-keygen -q -t ed25519 -N '' -f ssh_host_ed25519_key"
    lab.configure(1, f'resource "exec" "renew" {{\nprovider = "shell"\ncommand = "{renew}"\n}}')
    lab.publish(lab.store).exits(0)
    one.once(lab.store)
    lab.strata("status", "--from", lab.store, "--node", "web1").exits(4).says("its SSH key has changed")
    lab.configure(2)
    lab.publish(lab.store).exits(4).says("the SSH key in the facts of `web1`")
    one.with_facts()
    lab.publish(lab.store).exits(0)
    assert run_all(lab, lab.store) == [2, 2]

    old, lab.key = lab.key, lab.new_key(lab.work / "new")
    lab.publish(lab.store, "--signers", f"{old}.pub").exits(0).says("did not trust the key")
    two.once(lab.store).exits(1)
    lab.publish(lab.store).exits(4).says("did not trust the key")


def test_a_change_of_key(lab: Lab) -> None:
    one, two = pair(lab)
    old, new = lab.key, lab.new_key(lab.work / "new")
    both: list[Word] = ["--signers", lab.work / "both"]
    lab.sh(f"cat {old}.pub {new}.pub >../both")
    lab.configure(1, 'resource "file" "signers" {\npath = "/etc/strata/signers"\nsource = asset("signers")\n}')

    def trust(*keys: Path) -> None:
        (lab.site / "signers").write_text("".join(Path(f"{key}.pub").read_text() for key in keys))

    trust(new)
    lab.publish(lab.store).exits(2).says("leaves its own key")
    trust(old)
    lab.publish(lab.store).exits(0)
    run_all(lab, lab.store)
    trust(old, new)
    lab.publish(lab.store).exits(0)
    one.once(lab.store).exits(0)

    lab.key = new
    lab.publish(lab.store, *both).exits(4).says("`web2` did not trust the key")
    lab.key = old
    lab.publish(lab.store, *both).exits(0)
    two.once(lab.store).exits(0)
    lab.key = new
    trust(new)
    lab.publish(lab.store, *both).exits(0)
    lab.publish(lab.store, *both, "--rollback", "1").exits(2).says("leaves its own key")
    lab.publish(lab.store, *both, "--rollback", "2").exits(0).says("the retired signer")
    assert run_all(lab, lab.store) == [1, 1]
