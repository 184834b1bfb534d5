"""Runs the tests of `deploy`, `publish`, `agent` and `status`, each in a lab of its own.

Usage: run.py [PART_OF_A_NAME...]

The slow tests run only if a part has `slow_test`. The word `sample` stands for the names in `SAMPLE`.

It needs root, `STRATA_PROGRAM`, and `STRATA_TREE` from `.ci/tree`. `.ci/run fleet` installs the rest.
"""

import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import test_agent
import test_assets
import test_cluster
import test_deploy
import test_leftovers
import test_library_services
import test_library_system
import test_lockout
import test_mixed
import test_nats
import test_order
import test_publish
import test_reboot
import test_recipes
import test_release
import test_s3
import test_sequences
import test_site
import test_tiers
import test_upgrade
from lab import NAMESPACES, Lab

# The tests mostly wait.
AT_ONCE = 6
# The namespaces take all processes of a test with them.
DEADLINE = ["timeout", "--foreground", "--verbose", "--signal=KILL", os.environ.get("STRATA_TEST_DEADLINE") or "900"]
TESTS: dict[str, Callable[[Lab], None]] = {
    f"{module.__name__}.{name}": function
    for module in [
        test_cluster,
        test_library_services,
        test_library_system,
        test_recipes,
        test_reboot,
        test_release,
        test_publish,
        test_agent,
        test_leftovers,
        test_lockout,
        test_assets,
        test_deploy,
        test_nats,
        test_order,
        test_s3,
        test_site,
    ]
    for name, function in vars(module).items()
    if name.startswith(("test_", "slow_test_"))
}
TESTS = test_sequences.TESTS | test_tiers.TESTS | TESTS | test_upgrade.TESTS | test_mixed.TESTS
# Each command and each kind of store once, and what the last release has left on hosts and in stores.
SAMPLE = [
    "test_leftovers.test_deploy_and_the_agent_share_one_record",
    "test_release.test_a_directory_behind_a_web_server",
    "test_release.test_a_host_refuses_what_a_store_has_changed",
    "test_publish.test_a_prune_leaves_exactly_what_is_needed",
    "test_agent.test_a_killed_agent_leaves_a_record_and_converges",
    "test_assets.test_an_asset_is_fetched_once_and_only_after_validation",
    "test_deploy.test_the_manual_configures_three_fresh_hosts",
    "test_deploy.test_the_logs_of_sudo_have_no_secret",
    "test_nats.test_the_permissions_in_the_manual_are_enough",
    "test_s3.test_conditional_writes",
    "test_site.test_all_commands_agree_inside_and_outside",
    "test_upgrade.agent_of_847cf100",
    "test_upgrade.chunks_of_847cf100",
    "test_upgrade.deploy_of_847cf100",
    "test_upgrade.directory_of_847cf100",
    "test_upgrade.lock_of_847cf100",
    "test_upgrade.pruning_of_847cf100",
]


def inside(name: str) -> None:
    lab = Lab()
    # The default key exchange would take half of the processor time of a deployment.
    lab.sh("echo KexAlgorithms curve25519-sha256 >>../ssh.conf")
    try:
        TESTS[name](lab)
        lab.check_secrets()
    except BaseException:
        for job in lab.jobs:
            print(f"--- {job.path.name}", *job.log().splitlines()[-8:], sep="\n", flush=True)
        raise


def passes(bytecode: str, name: str) -> bool:
    start = time.monotonic()
    command = [*DEADLINE, *NAMESPACES, sys.executable, f"-Xpycache_prefix={bytecode}", __file__, "--inside", name]
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    verdict = "ok" if done.returncode == 0 else f"FAILED\n{done.stdout}"
    print(f"{name} ({time.monotonic() - start:.0f} s): {verdict}", flush=True)
    return done.returncode == 0


def main(words: list[str]) -> int:
    if words[:1] == ["--inside"]:
        inside(words[1])
        return 0
    names = [name for name in TESTS if any(word in name for word in words or [""])]
    if not any("slow_test" in word for word in words):
        names = [name for name in names if "slow_test" not in name]
    if words == ["sample"]:
        names = SAMPLE
    with tempfile.TemporaryDirectory() as bytecode, ThreadPoolExecutor(AT_ONCE) as pool:
        passed = sum(pool.map(partial(passes, bytecode), names))
    print(f"{passed} of {len(names)} passed")
    return 0 if names and passed == len(names) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
