#!/usr/bin/env python3
"""Writes the tables and the chart of BENCHMARKS.md from the output of the benchmarks.

    benches/report.py DIRECTORY

benches/run calls this. figures.toml says which figure goes into which row. In the page, a comment such as
`<!-- figures: editor -->` stands before the paragraph or the table that is replaced.
"""

import math
import re
import sys
import tomllib
from dataclasses import dataclass
from html import escape
from pathlib import Path

from facts import PROJECT

PAGE = PROJECT / "BENCHMARKS.md"
CHART = PROJECT / "docs/images/benchmarks.svg"

SECONDS = {"s": 1, "ms": 1e-3, "µs": 1e-6}
MEGABYTES = {"MB": 1, "MiB": 2**20 / 1e6, "KiB": 2**10 / 1e6}


@dataclass(frozen=True)
class Figure:
    """A time in `s`, a size in `MB`, or a rate in any other unit."""

    number: float
    unit: str

    def __str__(self) -> str:
        if self.unit != "s":
            return rounded(self.number) + ("" if self.unit == "/s" else " ") + self.unit
        unit = next((name for name, size in SECONDS.items() if self.number >= size), "µs")
        return f"{rounded(self.number / SECONDS[unit])} {unit}"

    def times_as_good_as(self, other: "Figure") -> float:
        return other.number / self.number if self.unit in ("s", "MB") else self.number / other.number


@dataclass(frozen=True)
class Row:
    task: str
    own: Figure
    peer: tuple[str, Figure] | None
    label: str | None
    """Its name in the chart, if it is there."""

    def ratio(self) -> float | None:
        return self.own.times_as_good_as(self.peer[1]) if self.peer else None


def rounded(number: float) -> str:
    """Keeps three digits from 100 on, and two below."""
    decimals = (2 if number >= 100 else 1) - math.floor(math.log10(number))
    return f"{round(number, decimals):,.{max(decimals, 0)}f}"


def find(log: Path, pattern: str, unit: str | None) -> Figure:
    """See figures.toml for the form of a pattern."""
    pieces = {"#": r"(?<![\d.])(?P<number>\d[\d.]*)\s*(?P<unit>[^\s\d,;]*)", "…": r".*?", "_": r"\S+\s"}
    found = re.search(r"\s*".join(pieces.get(it, re.escape(it)) for it in pattern.split()), log.read_text(), re.DOTALL)
    if not found:
        sys.exit(f"{log} has no `{pattern}`")
    number, unit = float(found["number"]), unit or found["unit"]
    if unit in SECONDS:
        return Figure(number * SECONDS[unit], "s")
    return Figure(number * MEGABYTES[unit], "MB") if unit in MEGABYTES else Figure(number, unit)


def read_row(logs: Path, entry: dict[str, str]) -> Row:
    log = logs / f"{entry['benchmark']}.log"
    peer = (entry["peer"], find(log, entry["theirs"], entry.get("unit"))) if "peer" in entry else None
    return Row(entry["task"], find(log, entry["ours"], entry.get("unit")), peer, entry.get("chart"))


def table(rows: list[Row]) -> str:
    has_peers = any(row.peer for row in rows)
    lines = [["task", "Strata", "peer", "its figure", "ratio"], ["---", "---:", "---", "---:", "---:"]]
    for row in rows:
        ratio = row.ratio()
        of_peer = [row.peer[0], str(row.peer[1]), rounded(ratio)] if row.peer and ratio else ["", "", ""]
        lines.append([row.task, str(row.own), *of_peer])
    return "\n".join(f"| {' | '.join(line if has_peers else line[:2])} |".replace("  ", " ") for line in lines)


def chart(rows: list[Row]) -> str:
    """One bar for each row with a label, the longest first."""
    left, longest, top, step = 340, 340, 44, 26
    bars = sorted(((row.ratio() or 0, row.label, row.peer[0]) for row in rows if row.label and row.peer), reverse=True)
    width, height = left + longest + 60, top + step * len(bars) + 10
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}"'
        ' font-family="system-ui, sans-serif" font-size="14" fill="#1f2328">',
        '<rect width="100%" height="100%" rx="6" fill="#fff"/>',
        f'<text x="{left}" y="26" font-weight="600">Times as fast as the peer</text>',
    ]
    for at, (ratio, label, peer) in enumerate(bars):
        y, length = top + step * at, round(ratio / bars[0][0] * longest)
        lines += [
            f'<text x="{left - 10}" y="{y + 14}" text-anchor="end">{escape(label)}'
            f' <tspan fill="#59636e">({escape(peer)})</tspan></text>',
            f'<rect x="{left}" y="{y}" width="{length}" height="18" fill="#2f6feb"/>',
            f'<text x="{left + length + 6}" y="{y + 14}">{rounded(ratio)}</text>',
        ]
    return "\n".join([*lines, "</svg>\n"])


def main(logs: Path) -> None:
    entries = tomllib.loads((PROJECT / "benches/figures.toml").read_text())
    jobs = {job: [read_row(logs, entry) for entry in listed] for job, listed in entries.items()}
    blocks = {job: table(rows) for job, rows in jobs.items()}
    blocks["machine"] = f"The machine has {(logs / 'machine.log').read_text().strip()}."

    page = PAGE.read_text()
    for name, block in blocks.items():
        before, marker, rest = page.partition(f"<!-- figures: {name} -->\n\n")
        if not marker:
            sys.exit(f"{PAGE.name} has no place for `{name}`")
        page = before + marker + block + "\n\n" + rest.partition("\n\n")[2]
    PAGE.write_text(page)
    CHART.write_text(chart([row for rows in jobs.values() for row in rows]))


if __name__ == "__main__":
    main(Path(sys.argv[1])) if len(sys.argv) == 2 else sys.exit(__doc__)
