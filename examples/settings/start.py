#!/usr/bin/env python3
import json
import subprocess
import sys

files = ["config/default.yaml", f"config/{sys.argv[1]}.yaml"]
settings = json.loads(subprocess.check_output(["strata", "merge", *files, "--format", "json"]))
print(settings["workers"], "workers for", settings["db"]["host"])
