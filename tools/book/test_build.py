"""Shows that each check of build.py can fail, on a small repository."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from build import build

SOUND = {
    ".gitignore": "/ignored.txt\n",
    "README.md": "# Project\n",
    "docs/SUMMARY.md": "# Contents\n\n[Project](../README.md)\n\n- [Page](page.md)\n",
    "docs/page.md": "# Page\n\n## Part\n\n[part](#part) [examples](../examples) `[code](none.md)`\n",
    "examples/a.yaml": "port: 80\n",
}


def errors_with(files: dict[str, str]) -> str:
    with tempfile.TemporaryDirectory() as scratch:
        repository = Path(scratch, "repository")
        for name, text in (SOUND | files).items():
            (repository / name).parent.mkdir(parents=True, exist_ok=True)
            (repository / name).write_text(text)
        subprocess.run(["git", "init", "--quiet", repository], check=True)
        return "\n".join(build(repository, Path(scratch, "book")))


class Checks(unittest.TestCase):
    def test_a_sound_book_has_no_errors(self) -> None:
        self.assertEqual(errors_with({}), "")

    def test_a_page_must_be_in_the_contents(self) -> None:
        self.assertIn("docs/more/new.md: the page is not in", errors_with({"docs/more/new.md": "# New\n"}))

    def test_a_link_must_lead_to_a_file_of_the_repository(self) -> None:
        for text in ["[a](none.md)", "![a](none.png)", "[a](../ignored.txt)", "[a][b]\n\n[b]: none.md"]:
            with self.subTest(text):
                self.assertIn("broken link", errors_with({"docs/page.md": text, "ignored.txt": ""}))

    def test_an_anchor_must_exist(self) -> None:
        for text in ["[a](#none)", "[a](page.md#none)", "[a](../NOTES.md#none)"]:
            with self.subTest(text):
                self.assertIn("broken anchor", errors_with({"docs/page.md": text, "NOTES.md": "# Notes\n"}))

    def test_a_warning_of_mdbook_is_an_error(self) -> None:
        self.assertIn("warned", errors_with({"docs/page.md": "# Page\n\nWrite <name> here.\n"}))


if __name__ == "__main__":
    unittest.main()
