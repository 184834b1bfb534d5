"""Has Puppet compile the hosts of a site. It loads Puppet only once."""

import atexit
import functools
import json
import subprocess
from pathlib import Path


@functools.cache
def puppet() -> subprocess.Popen[str]:
    script = Path(__file__).with_suffix(".rb")
    process = subprocess.Popen(["ruby", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    atexit.register(process.communicate)
    return process


def write_catalogs(site: Path, facts: Path, out: Path) -> bool:
    """Writes `out/HOST.json` for each `facts/HOST.json`. Returns false if Puppet refuses the whole environment."""
    process = puppet()
    assert process.stdin and process.stdout
    print(json.dumps(["--site", str(site), "--facts", str(facts), "--out", str(out)]), file=process.stdin, flush=True)
    return bool(json.loads(process.stdout.readline()))
