"""Checks the bill of materials, the wheel and the settings for `cargo binstall` against the archive.

Usage: python .ci/metadata.py DIR    (needs cyclonedx-python-lib[json-validation] and wheel)
"""

import hashlib
import json
import sys
import tarfile
import tomllib
from pathlib import Path

from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator
from wheel.wheelfile import WheelFile

TARGET = "x86_64-unknown-linux-musl"
dist, project = Path(sys.argv[1]), Path(__file__).parent.parent
package = tomllib.loads((project / "Cargo.toml").read_text())["workspace"]["package"]
settings = tomllib.loads((project / "crates/strata-cli/Cargo.toml").read_text())["package"]["metadata"]["binstall"]


def expand(template):
    values = {"repo": package["repository"], "version": package["version"], "target": TARGET}
    return template.replace("{ ", "{").replace(" }", "}").format_map(values | {"bin": "strata", "binary-ext": ""})


url = expand(settings["pkg-url"])
assert f'url "{url}"' in (dist / "strata.rb").read_text(), url
program = tarfile.open(dist / Path(url).name).extractfile(expand(settings["bin-dir"])).read()

text = next(dist.glob(f"*-{TARGET}.cdx.json")).read_text()
error = JsonStrictValidator(SchemaVersion.V1_5).validate_str(text)
assert error is None, error
sbom = json.loads(text)
assert sbom["metadata"]["component"]["hashes"][0]["content"] == hashlib.sha256(program).hexdigest()
components = {component["bom-ref"]: component["name"] for component in sbom["components"]}
assert {"mimalloc", "rustls"} <= set(components.values()) and "proptest" not in components.values()
assert {ref for entry in sbom["dependencies"] for ref in entry["dependsOn"]} == set(components)

# Reading a member checks it against RECORD.
wheel = WheelFile(next(dist.glob("*linux*x86_64.whl")))
assert program in [wheel.read(name) for name in wheel.namelist()]
