#!/usr/bin/env bash
# Times `strata lint` and hiera-gc on generated sites with planted errors, and 60 KB of facts per host.
#
# Usage: benches/peers/lint.sh [OPTION...]    options of gen_site.py, such as --hosts 100 --keys 300
#
# Strata must report every planted error and nothing else. hiera-gc has fewer rules and reads no facts, so the script
# only counts the planted errors that it locates. Prints the median wall time and the peak memory, with warm files.
# Needs Python with venv, and GNU time. Builds the optimized binary, unless STRATA_PROGRAM names one.
set -euo pipefail
cd "$(dirname "$0")/../.."
seeds=${SEEDS:-1 2 3} rounds=${ROUNDS:-3} peer_version=0.1.0 tools=$PWD/tools/generated-sites
generators=$PWD/benches/generators

fail() { echo "lint.sh: $*" >&2; exit 1; }
[ -x /usr/bin/time ] || fail 'GNU time is missing: install the package time'
[ -n "${STRATA_PROGRAM:-}" ] || cargo build --profile dist --quiet -p strata-cli
strata=$(realpath "${STRATA_PROGRAM:-${CARGO_TARGET_DIR:-target}/dist/strata}")
work=$(realpath "$(mktemp -d)")
trap 'rm -rf "$work"' EXIT
python3 -m venv "$work/venv"
"$work/venv/bin/pip" install --quiet --disable-pip-version-check "hiera-gc==$peer_version"

# measure NAME STATUS COMMAND...: appends seconds and KiB to NAME.times, and writes the output to NAME.json.
measure() {
    local status=0
    /usr/bin/time --quiet --format '%e %M' --append --output "$out/$1.times" "${@:3}" >"$out/$1.json" || status=$?
    [ $status = "$2" ] || fail "$1 exited with status $status instead of $2"
}

# Counts the planted errors at whose location hiera-gc reports anything. Its warnings may name a key instead of a line.
peer_found() {
    PYTHONPATH=$tools python3 -B - "$out/hiera-gc.json" ../expected.jsonl <<'PYTHON'
import json, os, sys
from judge import fits

report = json.load(open(sys.argv[1]))
found = [key for key in report['keys'] if key['status'] == 'UNUSED']
for section in 'orphaned_files', 'stale_files', 'redundant', 'shadowed', 'warnings':
    found += [item for item in report[section] if item['file']]

def locates(item, planted):
    named = f"'{planted['key']}'" in item.get('message', '')
    return fits(planted, os.path.relpath(item['file']), planted['line'] if named else item.get('line'))

print(sum(any(locates(item, planted) for item in found) for planted in map(json.loads, open(sys.argv[2]))))
PYTHON
}

row() { printf '%-34s %14s %14s %8s\n' "$@"; }
seconds() { cut -d' ' -f1 "$out/$1.times" | sort -n | sed -n "$((rounds / 2 + 1))p"; }
mebibytes() { echo $(($(cut -d' ' -f2 "$out/$1.times" | sort -n | tail -1) / 1024)); }

for seed in $seeds; do
    # hiera-gc reads CODE_DIR/environments/NAME.
    out=$work/$seed
    printf '\nseed %s: ' "$seed"
    python3 "$tools/gen_site.py" "$out/environments" --seed "$seed" \
        --hosts 10000 --keys 5000 --modules 60 --levels 12 --plant 20 "$@"
    python3 "$generators/real_facts.py" "$out/environments/site/facts"
    cd "$out/environments/site"
    for _ in $(seq "$rounds"); do
        measure strata 4 "$strata" lint --format json
        verdict=$(python3 "$tools/judge.py" ../expected.jsonl "$out/strata.json") || fail "$verdict"
        measure hiera-gc 0 "$work/venv/bin/hiera-gc" --code-dir "$out" --global-hiera "$out/none" \
            --format json --fail-on none
    done
    found=$(peer_found) p=$(seconds hiera-gc) s=$(seconds strata)
    [ "$found" -gt 0 ] || fail 'hiera-gc found no planted error'
    row '' "hiera-gc $peer_version" Strata ratio
    row 'planted errors found' "$found" "$(wc -l <../expected.jsonl)"
    row 'wall s' "$p" "$s" "$(awk -v p="$p" -v s="$s" 'BEGIN { if (s > 0) printf "%.1f", p / s }')"
    row 'peak memory, MiB' "$(mebibytes hiera-gc)" "$(mebibytes strata)"
    rm -r facts
done
