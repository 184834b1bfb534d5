"""Runs batches of code in strata-ruby and in real Ruby."""

import json
import subprocess
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
EVALUATE = ROOT / "target/debug/examples/evaluate"

# crates/strata-ruby/examples/evaluate describes the forms.
Outcome = list[str | None]

BATCH = 500
SECONDS_OF_A_BATCH = 300


def is_opaque(outcome: Outcome) -> bool:
    return outcome[0] in ("opaque", "limit")


def strata(program: Path, codes: list[str]) -> list[Outcome]:
    """A crash or a hang is the outcome `panic`, and the next snippet gets a new process."""
    outcomes: list[Outcome] = []
    while batch := codes[len(outcomes) : len(outcomes) + BATCH]:
        lines = "".join(json.dumps(code) + "\n" for code in batch).encode()
        try:
            done = subprocess.run([program], input=lines, capture_output=True, timeout=SECONDS_OF_A_BATCH)
            answers, reason = done.stdout.splitlines(), done.stderr.decode(errors="replace").strip()
        except subprocess.TimeoutExpired as error:
            answers, reason = (error.stdout or b"").splitlines(), "timeout"
        outcomes += map(json.loads, answers)
        if len(answers) < len(batch):
            outcomes.append(["panic", reason])
    return outcomes


def objections(claims: dict[str, Outcome]) -> dict[str, Outcome]:
    """Returns Ruby's outcome for each snippet for which it is not the claimed one."""
    lines = "".join(json.dumps(claim) + "\n" for claim in claims.items()).encode()
    with tempfile.TemporaryDirectory() as directory:
        answers = subprocess.check_output(["ruby", HERE / "judge.rb"], input=lines, cwd=directory)
    verdicts = zip(claims, map(json.loads, answers.splitlines()), strict=True)
    return {code: theirs for code, theirs in verdicts if theirs}


def shown(outcome: Outcome) -> str:
    return " ".join(map(str, outcome))[:400]
