"""Tests action.yml and action/gitlab.yml. `.ci/run action` runs them without a network.

STRATA_PROGRAM names the program. The logic that both share is mostly tested through GitLab's job, which is faster.
"""

import json
import shutil
import unittest
from typing import Any

from pipeline import ARCHIVE, SITE, VERSION, Pipeline, read_yaml, write
from service import BOT, PERSON, Comment

CHANGE = {"data/common.yaml": "base::port: 8080\n"}
WRONG_TYPE = {"data/common.yaml": "base::port: http\n"}
FAILING_HOST = {"manifests/site.pp": "include base\nfail('broken')\n"}
MARKER = "<!-- strata diff -->"


def annotations(log: str) -> list[Any]:
    records = [json.loads(line) for line in log.splitlines() if line.startswith("{")]
    return [record for record in records if record.get("command") in ("error", "warning", "notice")]


class Scenario(Pipeline):
    def comment(self) -> str:
        [comment] = self.service.comments
        return comment.body

    def module(self, message: str) -> str:
        return self.commit({"manifests/init.pp": f"class ntp {{ notify {{ '{message}': }} }}\n"}, "ntp")

    def pin(self, commit: str) -> str:
        puppetfile = f"mod 'ntp', git: 'file://{self.lab}/ntp', commit: '{commit}'\n"
        return self.commit({"Puppetfile": puppetfile, "manifests/site.pp": "include base, ntp\n"})

    def break_production(self) -> str:
        self.git("switch", "production")
        commit = self.commit(FAILING_HOST)
        self.git("switch", "change")
        return commit

    def trial_merge(self) -> None:
        self.git("switch", "--create", "merged", "production")
        self.git("merge", "--no-ff", "--no-edit", "change")


class GitHub(Scenario):
    def test_a_change_passes_and_an_error_fails_in_one_comment(self) -> None:
        self.commit(CHANGE)
        self.github(0)
        self.assertIn("8080", self.comment())
        self.commit(WRONG_TYPE)
        log = self.github(1)
        self.assertIn("adds errors", self.comment())
        self.assertEqual(annotations(log)[0]["kvPairs"]["file"], "data/common.yaml")
        self.assertEqual(self.builds(), 0)

    def test_the_workflow_for_terraform_lists_the_stacks_to_plan(self) -> None:
        self.git("rm", "-r", ".")
        code = 'variable "size" {}\nresource "terraform_data" "a" { input = var.size }\n'
        self.base = self.commit({"app/main.tf": code, "app/live.tfvars": "size = 8\n", "app/test.tfvars": "size = 1\n"})
        self.commit({"app/test.tfvars": "size = 2\n"})
        log = self.github(0, example="github-terraform.yaml")
        self.assertIn("1 of 2 stacks changes", self.comment())
        self.assertIn("-var-file=test.tfvars", log)
        self.assertNotIn("-var-file=live.tfvars", log)

    def test_a_merge_queue_gets_batches_for_more_stacks_than_a_matrix_holds(self) -> None:
        self.git("rm", "-r", ".")
        code = 'variable "size" {}\nresource "terraform_data" "a" { input = var.size }\n'
        self.base = self.commit({"app/main.tf": code, **{f"app/s{at}.tfvars": "size = 1\n" for at in range(257)}})
        self.commit({"app/main.tf": code.replace('"a"', '"b"')})
        event: dict[str, object] = {"merge_group": {"base_sha": self.base}}
        log = self.github(0, "merge_group", event, example="github-terraform.yaml")
        self.assertIn("-var-file=s256.tfvars", log)
        message = json.loads(next(it for it in log.splitlines() if "batches=[" in it))["msg"]
        self.assertEqual(len(json.loads(message.partition("batches=")[2])), 129)

    def test_only_its_own_comment_changes(self) -> None:
        self.service.comments = [Comment(PERSON, MARKER), *[Comment(BOT, "Coverage")] * 120, Comment(BOT, MARKER)]
        self.commit(CHANGE)
        self.github(0)
        self.assertEqual([index for index, it in enumerate(self.service.comments) if "8080" in it.body], [121])

    def test_a_read_only_token_does_not_change_the_verdict(self) -> None:
        self.service.is_read_only = True
        self.commit(CHANGE)
        self.assertIn("cannot comment", self.github(0))
        self.commit(FAILING_HOST)
        self.assertIn("adds errors", self.github(1))

    def test_a_run_that_ends_early_withdraws_the_old_verdict(self) -> None:
        self.service.comments = [Comment(BOT, f"{MARKER}\n### Strata: no new errors")]
        self.commit(CHANGE)
        self.github(1, inputs={"sha256": "0" * 64})
        self.assertIn("has not finished", self.comment())

    def test_errors_of_the_target_branch_are_not_new(self) -> None:
        self.commit(CHANGE)
        target = self.break_production()
        self.trial_merge()
        self.assertIn(f"comparing with {target}", self.github(0))

    def test_a_checkout_of_the_branch_is_compared_with_its_fork_point(self) -> None:
        fork_point = self.base
        self.commit(CHANGE)
        self.base = self.break_production()
        self.assertIn(f"comparing with {fork_point}", self.github(0))

    def test_a_checkout_of_the_target_is_refused(self) -> None:
        self.commit(FAILING_HOST)
        self.git("switch", "production")
        self.assertIn("does not contain the pull request", self.github(1, "pull_request_target"))

    def test_pushes_and_merge_queues_cover_all_their_commits(self) -> None:
        self.commit(FAILING_HOST)
        self.commit(CHANGE)
        for before in (self.base, "0" * 40, "1" * 40):
            self.assertIn("adds errors", self.github(1, "push", {"before": before}))
        self.assertIn("adds errors", self.github(1, "merge_group", {"merge_group": {"base_sha": self.base}}))
        self.assertEqual(self.service.comments, [])

    def test_a_wrong_checksum_never_starts_a_build(self) -> None:
        self.assertIn("checksum mismatch", self.github(1, inputs={"sha256": "0" * 64}))
        self.service.release[ARCHIVE] = b"damaged"
        self.assertIn("checksum mismatch", self.github(1))
        self.assertEqual(self.builds(), 0)

    def test_a_failing_job_caches_the_build_and_the_modules(self) -> None:
        self.service.release.clear()
        self.base = self.pin(self.module("old"))
        self.pin(self.module("new"))
        self.commit(WRONG_TYPE)
        self.assertIn("adds errors", self.github(1, inputs={"cache-modules": "true"}))
        shutil.rmtree(self.lab / "ntp")
        self.commit(CHANGE)
        self.github(0, inputs={"cache-modules": "true"})
        self.assertIn("Notify[new]", self.comment())
        self.assertEqual(self.builds(), 1)

    def test_modules_are_not_cached_by_default(self) -> None:
        self.base = self.pin(self.module("old"))
        self.pin(self.module("new"))
        self.github(0)
        self.assertIn("Notify[new]", self.comment())
        self.assertEqual(list(self.lab.glob("cache/strata-modules-*")), [])

    def test_names_are_not_code(self) -> None:
        name = "a'\"$(false);`false`"
        self.commit({f"-{name} b/{path}": text for path, text in SITE.items()})
        self.git("branch", name)
        self.commit({f"-{name} b/data/common.yaml": "base::port: 8080\n"})
        self.github(0, inputs={"base": name, "directory": f"-{name} b"})
        self.assertIn("8080", self.comment())

    def test_annotations_escape_names(self) -> None:
        key = r'"<a&\"]]>%0A\n::error::\x01\uFFFE"'
        self.commit({"data/common.yaml": f"base::port: 80\n{key}: 1\n", "data/ä, b:%.yaml": "a: 1\n"})
        note, warning = annotations(self.github(0, example="github-actions.yaml"))
        self.assertEqual([note["command"], warning["command"]], ["notice", "warning"])
        self.assertEqual(note["kvPairs"]["line"], "2")
        self.assertEqual(warning["kvPairs"]["file"], "data/ä, b:%.yaml")
        self.assertIn("\nhelp: ", warning["arg"])
        self.assertEqual(self.service.comments, [])

    def test_a_later_step_runs_the_sites_tests(self) -> None:
        self.commit({"tests/site.yaml": "- expect: {'base::port': 1}\n"})
        self.assertEqual(annotations(self.github(1))[-1]["kvPairs"]["file"], "tests/site.yaml")


class GitLab(Scenario):
    def test_a_change_passes_and_an_error_fails_in_one_comment(self) -> None:
        self.commit(CHANGE)
        self.gitlab(0)
        self.assertIn("8080", self.comment())
        self.commit(WRONG_TYPE)
        self.assertIn("lint-type-mismatch", self.gitlab(4))
        artifacts = read_yaml("action/gitlab.yml")[".strata"]["artifacts"]
        self.assertEqual(self.comment(), f"{MARKER}\n" + (self.checkout / artifacts["paths"][0]).read_text())
        quality = json.loads((self.checkout / artifacts["reports"]["codequality"]).read_text())
        self.assertEqual(quality[0]["location"], {"path": "data/common.yaml", "lines": {"begin": 1}})

    def test_a_busy_service_is_asked_again(self) -> None:
        self.service.failures = [429, 502]
        self.commit(CHANGE)
        self.assertNotIn("cannot comment", self.gitlab(0))
        self.assertIn("8080", self.comment())

    def test_a_run_that_ends_early_withdraws_the_old_verdict(self) -> None:
        self.commit(CHANGE)
        self.gitlab(0)
        self.gitlab(1, STRATA_CI_BASE="no-such-branch")
        self.assertIn("has not finished", self.comment())

    def test_the_comment_starts_with_new_errors_of_lint(self) -> None:
        self.commit({"data/common.yaml": "base::port: 80\nunused: 1\nbase::other: 1\nbroken: '%{nothing(1)}'\n"})
        self.gitlab(4)
        verdict, findings = self.comment().split("New findings")
        self.assertIn("adds errors", verdict)
        self.assertRegex(findings, r"^.*\n\n    data/common.yaml:\d+:\d+: error\[")

    def test_code_quality_keeps_old_findings(self) -> None:
        self.base = self.commit(WRONG_TYPE)
        self.commit({"README.md": "New\n"})
        self.gitlab(0)
        quality = json.loads((self.checkout / ".strata-ci/code-quality.json").read_text())
        self.assertEqual([it["check_name"] for it in quality], ["lint-type-mismatch"])
        self.assertNotIn("New findings", self.comment())

    def test_a_branch_pipeline_covers_the_whole_branch_and_comments(self) -> None:
        before = self.commit(FAILING_HOST)
        self.commit(CHANGE)
        branch = {"CI_COMMIT_BRANCH": "change", "CI_COMMIT_BEFORE_SHA": before, "CI_OPEN_MERGE_REQUESTS": "a/b!7,a/b!9"}
        self.gitlab(4, CI_MERGE_REQUEST_IID="", CI_MERGE_REQUEST_PROJECT_ID="", **branch)
        self.assertIn("adds errors", self.comment())

    def test_a_named_branch_is_compared_at_the_fork_point(self) -> None:
        self.commit(CHANGE)
        self.break_production()
        self.assertIn(f"comparing with {self.base}", self.gitlab(0, STRATA_CI_BASE="production"))

    def test_comments_are_optional(self) -> None:
        self.gitlab(0, STRATA_CI_TOKEN="")
        self.assertIn("cannot comment", self.gitlab(0, STRATA_CI_TOKEN="expired"))
        self.assertEqual(self.service.comments, [])

    def test_each_site_has_a_comment(self) -> None:
        self.base = self.commit({f"other/{path}": text for path, text in SITE.items()})
        for directory in (".", "other", "./other/"):
            self.gitlab(0, STRATA_CI_DIRECTORY=directory)
        self.assertEqual(len(self.service.comments), 2)

    def test_a_large_report_fits_in_a_comment(self) -> None:
        keys = "".join(f"base::{'ä' * 200}{n}: {n}\n" for n in range(2000))
        self.commit({"data/common.yaml": f"base::port: 80\n{keys}"})
        self.gitlab(0)
        self.assertRegex(self.comment(), r"The log of the job has 19\d\d more")
        self.assertIn("without effect", self.comment())

    def test_merged_results_are_compared_with_the_target(self) -> None:
        self.commit(CHANGE)
        target = self.break_production()
        self.trial_merge()
        self.gitlab(0, CI_MERGE_REQUEST_TARGET_BRANCH_SHA=target)

    def test_pushes_to_the_default_branch(self) -> None:
        self.git("switch", "production")
        self.assertIn("first commit", self.gitlab(0, CI_MERGE_REQUEST_IID="", CI_COMMIT_BEFORE_SHA="0" * 40))
        self.commit(FAILING_HOST)
        self.gitlab(4, CI_MERGE_REQUEST_IID="")
        self.commit(CHANGE)
        self.gitlab(4, CI_MERGE_REQUEST_IID="", CI_COMMIT_BEFORE_SHA=self.base)

    def test_a_base_is_neither_an_option_nor_a_refspec(self) -> None:
        for base in ("missing", "--all", "production:other"):
            self.assertIn("cannot fetch the base", self.gitlab(1, STRATA_CI_BASE=base))

    def test_a_shallow_submodule_is_compared(self) -> None:
        self.module("old")
        self.git("submodule", "add", f"file://{self.lab}/ntp", "modules/ntp")
        self.base = self.commit({"manifests/site.pp": "include base, ntp\n"})
        self.module("new")
        self.git("submodule", "update", "--remote")
        self.commit({})
        self.gitlab(0)
        self.assertIn("Notify[old]", self.comment())

    def test_facts_come_from_outside_the_checkout(self) -> None:
        self.commit(CHANGE)
        write(self.lab, {"my facts/db9.yaml": "role: db\n"})
        self.gitlab(0, STRATA_CI_FACTS="../my facts")
        self.assertIn("db9", self.comment())

    def test_a_check_that_cannot_run_fails(self) -> None:
        self.gitlab(1, STRATA_CI_FACTS="missing")
        self.assertIn("did not finish", self.comment())
        self.assertIn("did not finish", self.gitlab(1, STRATA_PUPPETDB_URL=self.service.url))

    def test_a_missing_module_fails_and_its_repair_passes(self) -> None:
        good = self.module("old")
        broken = self.pin("1" * 40)
        self.assertIn("did not finish", self.gitlab(1))
        self.base = broken
        self.pin(good)
        self.assertIn("cannot fetch all modules of the base", self.gitlab(0))

    def test_strata_decides_which_terraform_modules_to_fetch(self) -> None:
        def call(message: str) -> dict[str, str]:
            code = f'resource "terraform_data" "a" {{ input = "{message}" }}\n'
            source = f"git::file://{self.lab}/ntp?ref={self.commit({'main.tf': code}, 'ntp')}"
            return {"app/main.tf.json": json.dumps({"module": {"ntp": {"source": source}}})}

        self.git("rm", "-r", ".")
        self.base = self.commit(call("old"))
        self.commit(call("new"))
        self.gitlab(0)
        self.assertIn('"old" → "new"', self.comment())
        self.commit(call("private"))
        shutil.rmtree(self.lab / "ntp")
        self.assertIn("cannot fetch", self.gitlab(0))

    def test_a_site_without_modules_has_nothing_to_fetch(self) -> None:
        self.git("rm", "-r", ".")
        files = {"config/default.yaml": "port: 1\n", "config/live.yaml": "port: 2\n", "job.hcl": 'job "a" {}\n'}
        self.base = self.commit(files)
        self.commit({"config/live.yaml": "port: 8080\n"})
        self.gitlab(0)
        self.assertIn("8080", self.comment())

    def test_an_ansible_repository_needs_no_setting(self) -> None:
        self.git("rm", "-r", ".")
        self.base = self.commit({"hosts": "[web]\nweb1\n", "group_vars/web.yml": "port: 1\n"})
        self.commit({"group_vars/web.yml": "port: 8080\n"})
        self.gitlab(0)
        self.assertIn("8080", self.comment())
        self.commit({"group_vars/web.yml": 'port: "{{ 1 + }}"\n'})
        self.gitlab(4)
        self.assertIn("invalid Jinja", self.comment())

    def test_the_cache_lasts_until_the_source_changes(self) -> None:
        self.base = self.pin(self.module("old"))
        self.gitlab(0, STRATA_CI_REF="production")
        shutil.rmtree(self.lab / "ntp")
        self.gitlab(0, STRATA_CI_REF="production")
        self.assertTrue(self.comment().endswith("**no host changes (1 compared)**\n"), self.comment())
        self.assertEqual(self.builds(), 1)
        self.commit({"crates/main.rs": "// Changed\n"}, "strata")
        self.gitlab(0, STRATA_CI_REF="production")
        self.assertEqual(self.builds(), 2)

    def test_only_an_absent_release_starts_a_build(self) -> None:
        for answer in (403, b"<html>Log in</html>", f"{'0' * 64}  {ARCHIVE}\n".encode()):
            self.service.release["SHA256SUMS"] = answer
            self.gitlab(1)
        self.gitlab(0, STRATA_CI_SHA256=self.checksum)
        self.service.release["SHA256SUMS"] = f"{self.checksum}  another-system.tar.gz\n".encode()
        self.gitlab(1, STRATA_CI_VERSION=VERSION)
        self.gitlab(1, STRATA_CI_VERSION="../latest")
        self.assertEqual(self.builds(), 0)
        self.gitlab(0)
        self.assertEqual(self.builds(), 1)


if __name__ == "__main__":
    unittest.main()
