#!/usr/bin/env python3
"""Records the exit statuses and JSON fields that a released program gives on its own examples.

usage: tools/released/output/record_output.py COMMIT PROGRAM

It runs the `console` blocks of that commit's manual, and then the pages in `more`. It also asks each command for
JSON. A release is recorded once, and its files are never edited.
"""

import gzip
import shlex
import subprocess
import sys
from pathlib import Path, PurePosixPath

import recording
from json_shape import shape
from recording import Command, File, Page
from scratch import PROJECT, Finished, Scratch, copy_of_examples

# The directories whose pages crates/strata-cli/tests/it/manual.rs runs.
MANUAL = [".", "docs", "docs/resources", "examples/settings"]
MORE = Path(__file__).resolve().parent / "more"
# These only show files, or run a script of the reader's own.
LEFT_OUT = ("cat ", "tar ", "./")
# The statuses of a command that did its job, whether or not it found something.
ANSWERED = (0, 4)


def git(*arguments: str) -> bytes:
    return subprocess.run(["git", *arguments], cwd=PROJECT, check=True, stdout=subprocess.PIPE).stdout


def manual(release: str) -> dict[str, str]:
    """Returns the text of each page by its path."""
    pages = {}
    for path in git("ls-tree", "-r", "--name-only", release).decode().splitlines():
        if path.endswith(".md") and str(PurePosixPath(path).parent) in MANUAL:
            pages[path] = git("show", f"{release}:{path}").decode()
    return pages


def steps_of(markdown: str) -> list[File | Command]:
    """Returns the commands of the `console` blocks, and the blocks whose info string names a file."""
    steps: list[File | Command] = []
    if "\n$ strata diff" in markdown:
        steps.append(Command("commit"))
    # Every second part is the inside of a block.
    for block in markdown.split("\n```")[1::2]:
        info, *lines = block.split("\n")
        if info == "console":
            commands = [line.removeprefix("$ ") for line in lines if line.startswith("$ ")]
            steps += [Command(command) for command in commands if not command.startswith(LEFT_OUT)]
        elif " " in info:
            steps.append(File(info.split(" ", 1)[1], lines))
    return steps


def with_json(command: str, option: str) -> str:
    """Gives an option the value `json`."""
    words = shlex.split(command)
    if option in words:
        words[words.index(option) + 1] = "json"
        return shlex.join(words)
    return f"{command} {option} json"


def recorded(command: str, finished: Finished) -> Command:
    return Command(command, [f"exit {finished.returncode}", *shape(finished.stdout), *shape(finished.stderr, "stderr")])


def json_forms(scratch: Scratch, command: str, status: int) -> list[Command]:
    """Repeats a command to get its result as JSON, and likewise its errors. Leaves out a form that gives no JSON."""
    options = []
    if not {"json", "--json"} & set(shlex.split(command)):
        options.append("--format")
        if status not in ANSWERED:
            options.append("--message-format")
    forms = []
    for option in options:
        form = with_json(command, option)
        finished = scratch.run(form)
        if shape(finished.stdout) or shape(finished.stderr):
            forms.append(recorded(form, finished))
    return forms


def record_manual(page: Page, markdown: str, scratch: Scratch) -> None:
    for step in steps_of(markdown):
        if isinstance(step, File):
            scratch.write(step)
            page.steps.append(step)
            continue
        finished = scratch.run(step.text)
        if step.text.startswith("strata "):
            page.steps.append(recorded(step.text, finished))
            page.steps += json_forms(scratch, step.text, finished.returncode)
        else:
            finished.check_returncode()
            page.steps.append(step)


def record_more(page: Page, markdown: str, scratch: Scratch) -> None:
    """Records a page that all releases share. An early one lacks some of its commands and examples."""
    for step in steps_of(markdown):
        if isinstance(step, File):
            scratch.write(step)
            page.steps.append(step)
            continue
        finished = scratch.run(step.text)
        if step.text.startswith("strata "):
            if finished.returncode in ANSWERED or shape(finished.stdout):
                page.steps.append(recorded(step.text, finished))
            else:
                print(f"{page.name}: left out `{step.text}`, which exits with {finished.returncode}")
        elif finished.returncode == 0:
            page.steps.append(step)
        else:
            print(f"{page.name}: stopped at `{step.text}`, which fails")
            return


def count_commands(page: Page) -> int:
    return sum(1 for step in page.steps if isinstance(step, Command) and step.promises)


def main(release: str, program: Path) -> None:
    archive = git("-c", "tar.umask=022", "archive", release, "examples")
    recording.examples_of(release).write_bytes(gzip.compress(archive, mtime=0))

    pages = []
    for name, markdown in manual(release).items():
        if "\n```console\n" in markdown:
            pages.append(Page(release, name))
            with copy_of_examples(release, program) as scratch:
                record_manual(pages[-1], markdown, scratch)
    for path in sorted(MORE.glob("*.md")):
        pages.append(Page(release, f"more/{path.name}"))
        with copy_of_examples(release, program) as scratch:
            record_more(pages[-1], path.read_text(encoding="utf-8"), scratch)

    pages = [page for page in pages if count_commands(page) > 0]
    recording.write(recording.RECORDINGS / f"{release}.txt", pages)
    print(f"recorded {sum(map(count_commands, pages))} commands")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(sys.argv[1], Path(sys.argv[2]))
