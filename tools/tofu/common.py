"""What the comparisons with OpenTofu share."""

import argparse
import os
import shutil
import subprocess
import sys

# OpenTofu gets no settings of the user, and nothing here makes it use the network.
ENVIRONMENT = {k: v for k, v in os.environ.items() if not k.startswith("TF_")}
ENVIRONMENT.update(TF_CLI_CONFIG_FILE=os.devnull, CHECKPOINT_DISABLE="1", NO_COLOR="1")


def arguments(description):
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--strata", default="strata", type=program)
    parser.add_argument("--tofu", default="tofu", type=program)
    return parser


def program(name):
    path = shutil.which(name)
    if not path:
        raise argparse.ArgumentTypeError(f"`{name}` is not installed")
    return os.path.abspath(path)


def run(*command, cwd=None, stdin="", env=None, check=False):
    done = subprocess.run(command, cwd=cwd, input=stdin.encode(), env=ENVIRONMENT | (env or {}), capture_output=True)
    done.stdout, done.stderr = done.stdout.decode(), done.stderr.decode()
    if check and done.returncode:
        sys.exit(f"`{' '.join(map(str, command[:3]))}` failed in {cwd}:\n{done.stdout[-3000:]}{done.stderr[-3000:]}")
    return done


def finish(differences, summary):
    for difference in differences[:100]:
        print(difference)
    print(f"{summary}, {len(differences)} unexplained differences")
    sys.exit(1 if differences else 0)
