#!/usr/bin/env bash
# Times `fmt` and `console` next to OpenTofu's.
#
# Usage: benches/peers/tofu.sh [DIR]     (DIR has Terraform files; the default is 1,000 generated modules)
#
# Needs hyperfine, Python 3.10, `tofu`, and the program of `cargo xtask dist`, unless STRATA_PROGRAM names another one.
set -euo pipefail
files=${1:+$(realpath -e "$1")}
cd "$(dirname "$0")/../.."
strata=$(realpath -e "${STRATA_PROGRAM:-${CARGO_TARGET_DIR:-target}/$(uname -m)-unknown-linux-musl/dist/strata}")
export PATH=${strata%/*}:$PATH CHECKPOINT_DISABLE=1 TF_CLI_CONFIG_FILE=/dev/null
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

mkdir "$work/module"
# Without resources, because OpenTofu would need their provider, and take longer still.
sed '/^resource/,$d; /aws_instance/d' examples/terraform/main.tf >"$work/module/main.tf"
cp examples/terraform/terraform.tfvars "$work/module"
if [ -z "$files" ]; then
    files=$work/modules
    PYTHONPATH=tools/tofu python3 -B - "$files" <<'END'
import pathlib, sys, modules
for seed in range(1000):
    directory = pathlib.Path(sys.argv[1], f"m{seed}")
    directory.mkdir(parents=True)
    for name, text in modules.Module(seed).files().items():
        (directory / name).write_text(text)
END
fi

cd "$files"
check='fmt -check -recursive'
diff <(strata $check | sort) <(tofu $check | sort)
hyperfine --shell=none --ignore-failure --warmup 1 --runs 5 "strata $check" "tofu $check"

cd "$work/module"
echo local.name >../input
[ "$(strata console <../input)" = "$(tofu console <../input)" ]
hyperfine --warmup 5 --runs 100 'strata console <../input' 'tofu console <../input' 'strata eval local.name .'
