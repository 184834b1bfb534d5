#!/usr/bin/env python3
"""Runs the manual's recipe for Helmfile. Each environment must then have the values that Helmfile gives its chart.

Needs `strata`, `helmfile`, `helm` and Mike Farah's `yq` on PATH.
"""

import json
import tempfile
from pathlib import Path

from cases import attempt, require, run, write

MANUAL = Path(__file__).resolve().parents[2] / "docs/settings.md"

# The recipe leaves out `inline` and `templated`, as the manual says.
FILES = {
    "helmfile.yaml.gotmpl": """\
environments: {staging: {}, live: {}}
---
templates:
  app:
    chart: ./charts/app
    missingFileHandler: Warn
    values:
      - common.yaml
      - values/{{`{{ .Release.Name }}`}}/{{ .Environment.Name }}.yaml
releases:
  - {name: web, inherit: [{template: app}]}
  - {name: debug, inherit: [{template: app}], installed: {{ eq .Environment.Name "staging" }}}
  - {name: bare, chart: ./charts/app}
  - name: worker
    chart: ./charts/app
    values: [values/worker/size.yaml, values/worker/queue.yaml, {inline: 1}, extra.yaml.gotmpl]
""",
    "charts/app/Chart.yaml": "{apiVersion: v2, name: app, version: 0.1.0}",
    "charts/app/values.yaml": "{replicas: 1, db: {host: localhost, port: 5432}}",
    "charts/app/templates/values.yaml": """\
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }}}
data: {values: {{ toJson .Values | quote }}}
""",
    "common.yaml": "db: {host: db.internal}",
    "extra.yaml.gotmpl": "templated: {{ .Environment.Name }}",
    "values/web/live.yaml": "{replicas: 6, db: {port: 6432}}",
    "values/debug/staging.yaml": "verbose: true",
    "values/worker/size.yaml": "{replicas: 2, queue: slow}",
    "values/worker/queue.yaml": "queue: fast",
}


def rendered_values(site: Path) -> dict[str, object]:
    """Returns the values of each release in each environment, as its chart gets them."""
    found: dict[str, object] = {}
    for environment in ("staging", "live"):
        write(site / "rendered", run(site, "helmfile", "--environment", environment, "template", "--skip-deps"))
        for line in run(site, "yq", "-p", "yaml", "-o", "json", "-I", "0", "select(.data)", "rendered").splitlines():
            config_map = json.loads(line)
            values = json.loads(config_map["data"]["values"])
            values.pop("inline", None)
            values.pop("templated", None)
            found[f"{config_map['metadata']['name']}:{environment}"] = values
    return found


def check_recipe(site: Path) -> None:
    for name, text in FILES.items():
        write(site / name, text)
    recipe = MANUAL.read_text().split("### Start from Helmfile")[1].split("```sh\n")[1].split("```")[0]
    run(site, "sh", "-c", recipe)

    expected = rendered_values(site)
    found = {
        name: json.loads(run(site, "strata", "lookup", "--all", "--node", name, "--format", "json"))
        for name in run(site, "strata", "hosts", "--format", "names").split()
    }
    require(len(expected) == 7 and found == expected, f"Strata gives\n{found}\nbut Helmfile\n{expected}")

    site_file = (site / "strata.toml").read_text()
    write(site / "helmfile.yaml.gotmpl", "{{ broken")
    require(attempt(site, "sh", "-c", recipe).returncode != 0, "the recipe hides an error of Helmfile")
    require((site / "strata.toml").read_text() == site_file, "a failed run changes the site file")
    print(f"{len(found)} releases agree")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        check_recipe(Path(scratch))
