#!/usr/bin/env python3
"""Law: `strata lint` reports an error for a Puppetfile if Ruby cannot compile it, and none if Ruby can run it.

Each case makes one or two small edits in a Puppetfile. Needs `strata` and `ruby` on PATH.
To start from real files instead of the example, list them in PUPPETFILES, separated by colons. Ruby runs them.
"""

import os
import random
from pathlib import Path

from cases import attempt, check, require, write

EXAMPLE = b"""forge 'https://forge.example.com'
moduledir "vendor" # It's not tracked.
base = 'https://git.example.com'

mod 'acme/clock', '2.0.0'
mod 'acme-mailer', :latest
mod 'proxy',
  :git => "#{base}/proxy.git",
  :tag => 'v1.2'
mod('app', git: base + '/app.git', branch: :control_branch)
%w[one two].each do |name|
  mod name, local: true if ENV['LOCAL']
end
"""

# The last three are a quote from a word processor, a space that does not break, and a letter of Latin-1.
INSERTIONS = [
    *(bytes([sign]) for sign in b"'\",:;(){}[]#=>|.\\\n\r "),
    *[b"=>", b"end\n", b"if ", b"\n<<<<<<< HEAD\n", b"\n=======\n", b"\n=begin\n", b"\n__END__\n"],
    *["\u2019".encode(), "\u00a0".encode(), b"\xe9"],
]

# r10k evaluates the text. Unlike `ruby -c`, compiling it also refuses a stray `break`.
COMPILE = """
begin
  RubyVM::InstructionSequence.compile(File.read('Puppetfile', encoding: 'UTF-8'))
rescue SyntaxError, EncodingError
  exit 1
end
"""

# As in r10k, the file runs in an object that has only these declarations.
RUN = """
class Declarations
  def mod(name, options = nil) = nil
  def forge(address) = nil
  def moduledir(path) = nil
end
Declarations.new.instance_eval(File.read('Puppetfile', encoding: 'UTF-8'))
"""


def ruby_accepts(directory: Path, script: str) -> bool:
    return attempt(directory, "ruby", "--disable-gems", "-W0", "-e", script).returncode == 0


def mutated(rng: random.Random, text: bytes) -> bytes:
    # Most slips are next to punctuation.
    signs = [at for at, byte in enumerate(text) if byte in b"'\",:=>(){}\n"]
    at = rng.choice(signs) if rng.random() < 0.8 else rng.randrange(len(text))
    kind = rng.random()
    if kind < 0.35:
        return text[:at] + text[at + 1 :]
    if kind < 0.9:
        return text[:at] + rng.choice(INSERTIONS) + text[at:]
    lines = text.splitlines(keepends=True)
    del lines[rng.randrange(len(lines))]
    return b"".join(lines)


def law(rng: random.Random, directory: Path) -> list[str]:
    files = os.environ.get("PUPPETFILES")
    text = Path(rng.choice(files.split(":"))).read_bytes() if files else EXAMPLE
    for _ in range(rng.choice([1, 1, 2])):
        text = mutated(rng, text)
    (directory / "Puppetfile").write_bytes(text)
    write(directory / "hiera.yaml", "version: 5\n")

    is_valid = ruby_accepts(directory, COMPILE)
    result = attempt(directory, "strata", "lint", "--select", "syntax", "--fail-on", "errors")
    if is_valid and not ruby_accepts(directory, RUN):
        # Strata finds only some of the errors that come up while the file runs.
        return ["invalid"]
    require(result.returncode == (0 if is_valid else 4), f"valid: {is_valid}, but lint says: {result.stdout}")
    return ["valid" if is_valid else "invalid"]


if __name__ == "__main__":
    check(law, ["valid", "invalid"])
