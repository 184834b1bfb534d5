#!/usr/bin/env python3
"""Builds the manual as a book in target/book/html, and checks its links. Needs git and mdBook 0.5.

docs/SUMMARY.md lists the pages. The first one becomes index.html, so it must be at the top of the repository.
Links are written for the repository, so some lead to examples and other files that are not pages. Each of those
gets a page in an appendix, so that the book needs no repository beside it.

It fails if a page in docs is not listed, if a link or an anchor leads nowhere, or if mdBook warns.
"""

import argparse
import posixpath
import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

HERE = Path(__file__).resolve().parent
CONTENTS = "docs/SUMMARY.md"
APPENDIX = "files"
IMAGES = (".png", ".svg")
# A larger directory is shown as a list of names, without the contents of its files.
MAX_FILES_SHOWN = 20

# Code comes first, so that text in it is not taken for a link.
CODE_OR_LINK = re.compile(
    r"^(?P<fence>`{3,}).*?^(?P=fence)$|(?P<ticks>`+)[^\n]*?(?P=ticks)|\]\((?P<target>[^)\s]+)\)",
    re.MULTILINE | re.DOTALL,
)


def with_links(text: str, change: Callable[[str], str]) -> str:
    """Replaces the target of each link in Markdown, unless it is a URL or an anchor of the same page."""

    def replace(match: re.Match[str]) -> str:
        target = match["target"]
        if target is None or urlsplit(target).scheme or target.startswith("#"):
            return match[0]
        return f"]({change(target)})"

    return CODE_OR_LINK.sub(replace, text)


def resolved(page: str, link: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def fenced(text: str, language: str) -> str:
    fence = "`" * max([3, *(len(run) + 1 for run in re.findall("`+", text))])
    return f"{fence}{language}\n{text.rstrip()}\n{fence}\n"


class Stage:
    """Writes the sources for mdBook. All names are paths from the top of the repository."""

    def __init__(self, repository: Path, out: Path) -> None:
        self.repository = repository
        self.out = out
        # An ignored file exists on this machine only, so a link to it is broken.
        command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
        names = subprocess.check_output(command, cwd=repository, text=True).split("\0")
        self.files = {name for name in names if (repository / name).is_file()}
        self.chapters: list[str] = []
        self.appendix: list[str] = []
        self.errors: list[str] = []

    def run(self) -> None:
        contents = with_links(self.read(CONTENTS), self.add_chapter)
        for name in sorted(self.files - {CONTENTS, *self.chapters}):
            if name.startswith("docs/") and name.endswith(".md"):
                self.errors.append(f"{name}: the page is not in {CONTENTS}")
        for name in self.chapters:
            self.write(name, self.markdown(name))
        # A page of the appendix may link to further files, so the list grows during the loop.
        for name in self.appendix:
            self.write(self.place(name), self.markdown(name) if name.endswith(".md") else self.listing(name))

        links = [f"- [`{name}`]({posixpath.relpath(self.place(name), APPENDIX)})\n" for name in sorted(self.appendix)]
        introduction = "# Files\n\nThe manual refers to these files of the repository.\n\n"
        self.write(f"{APPENDIX}/index.md", introduction + "".join(links))
        entries = [f"  - [`{name}`]({self.place(name)})\n" for name in sorted(self.appendix)]
        self.write("SUMMARY.md", f"{contents}- [Files]({APPENDIX}/index.md)\n{''.join(entries)}")

    def add_chapter(self, link: str) -> str:
        name = resolved(CONTENTS, link)
        if name in self.files:
            self.chapters.append(name)
        else:
            self.errors.append(f"{CONTENTS}: broken link to `{link}`")
        return name

    def place(self, name: str) -> str:
        """Returns where the book has a file or a directory."""
        if name in self.chapters or name.endswith(IMAGES):
            return name
        # Web servers often refuse hidden directories, such as `.ci`.
        visible = re.sub(r"(^|/)\.", r"\1_", name)
        return f"{APPENDIX}/{visible.removesuffix('.md')}.md"

    def markdown(self, page: str) -> str:
        def relink(link: str) -> str:
            path, mark, anchor = link.partition("#")
            name = resolved(page, unquote(path))
            if name == CONTENTS:
                # The sidebar has the contents, on every page.
                name = self.chapters[0]
            if name not in self.files and not self.below(name):
                self.errors.append(f"{page}: broken link to `{link}`")
            elif name.endswith(IMAGES):
                (self.out / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(self.repository / name, self.out / name)
            elif name not in self.chapters and name not in self.appendix:
                self.appendix.append(name)
            return posixpath.relpath(self.place(name), posixpath.dirname(self.place(page)) or ".") + mark + anchor

        return with_links(self.read(page), relink)

    def listing(self, name: str) -> str:
        """Shows a file that is not Markdown, or the files of a directory."""
        names = self.below(name)
        parts = [f"# `{name}`\n"]
        if name in self.files:
            parts.append(self.code(name))
        elif len(names) > MAX_FILES_SHOWN:
            parts.append(fenced("\n".join(names), "text"))
        else:
            for file in names:
                parts += [f"## `{posixpath.relpath(file, name)}`\n", self.code(file)]
        return "\n".join(parts)

    def code(self, name: str) -> str:
        # mdBook would hide some lines of a block whose language is `rust`.
        return fenced(self.read(name), Path(name).suffix.removeprefix(".") or "text")

    def below(self, directory: str) -> list[str]:
        return sorted(name for name in self.files if name.startswith(f"{directory}/"))

    def read(self, name: str) -> str:
        return (self.repository / name).read_text(encoding="utf-8", errors="replace")

    def write(self, name: str, text: str) -> None:
        path = self.out / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")


class BuiltPage(HTMLParser):
    """The anchors and the links of an HTML file."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.links: list[str] = []
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value and name == "id":
                self.anchors.add(value)
            elif value and name in ("href", "src") and tag != "base":
                self.links.append(value)


def broken_links(html: Path) -> list[str]:
    """Checks the built pages, because only mdBook knows the anchors that it gives to headings."""
    pages = {path.relative_to(html).as_posix(): BuiltPage(path) for path in sorted(html.rglob("*.html"))}
    errors = []
    for name, page in pages.items():
        for link in page.links:
            url = urlsplit(link)
            if url.scheme:
                continue
            target = resolved(name, unquote(url.path)) if url.path else name
            if target.startswith(("../", "/")) or not (html / target).is_file():
                errors.append(f"{name}: broken link to `{link}`")
            elif url.fragment and (target not in pages or unquote(url.fragment) not in pages[target].anchors):
                errors.append(f"{name}: broken anchor in `{link}`")
    return errors


def build(repository: Path, book: Path) -> list[str]:
    """Replaces `src` and `html` in the directory `book`, and returns the errors."""
    for old in ("src", "html"):
        shutil.rmtree(book / old, ignore_errors=True)
    stage = Stage(repository, book / "src")
    stage.run()
    if stage.errors:
        return stage.errors
    for name in ("book.toml", "book.css"):
        shutil.copyfile(HERE / name, book / name)
    result = subprocess.run(["mdbook", "build", book], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    # mdBook has no option that turns its warnings, such as that of an unclosed tag, into errors.
    if result.returncode != 0 or "WARN" in result.stdout:
        return [f"mdbook has failed or warned:\n{result.stdout}"]
    return broken_links(book / "html")


def main() -> int:
    repository = HERE.parent.parent
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--out", type=Path, default=repository / "target/book", help="instead of target/book")
    book = parser.parse_args().out
    if not shutil.which("mdbook"):
        sys.exit("error: `mdbook` is not on PATH; `.ci/run book` installs it")
    errors = build(repository, book)
    for error in errors:
        print(f"error: {error}", file=sys.stderr)
    if not errors:
        print(book / "html/index.html")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
