#!/usr/bin/env bash
# Validates, compiles, asks and compares fleets of layered manifests, and prints time and memory.
#
# Usage: benches/manifest.sh [HOSTS…]    default: 1000 10000
#
# Needs python3, git and GNU time (apt-get install time). The fleet has 200 variables, about 3,600
# leaves per host. Every value is an output, so a bundle holds all of its host's data. The script fails
# if a result is incomplete.
set -euo pipefail
cd "$(dirname "$0")/.."

cargo build --profile dist --quiet -p strata-bench --bin manifest
[ -n "${STRATA_PROGRAM:-}" ] || cargo build --profile dist --quiet -p strata-cli
target=$(realpath "${CARGO_TARGET_DIR:-target}/dist")
strata=$(realpath "${STRATA_PROGRAM:-$target/strata}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Runs a command and prints a name followed by its GNU time figures.
timed() {
    local name=$1 hosts=$2
    shift 2
    /usr/bin/time -f '%e %U %S %M' -o "$work/time" "$@" 2> "$work/errors" \
        || { cat "$work/errors" >&2; exit 1; }
    grep -q " $hosts of $hosts hosts" "$work/errors" || { cat "$work/errors" >&2; exit 1; }
    awk -v name="$name" -v hosts="$hosts" '{
        printf "%s_%d wall_s %.2f cpu_s %.2f cpu_ms_a_host %.3f peak_mib %.0f\n",
            name, hosts, $1, $2 + $3, ($2 + $3) * 1000 / hosts, $4 / 1024 }' "$work/time"
}

# asked NAME HOSTS STATUS PATTERN ARGUMENT...: like `timed`, for a question whose answer matches the pattern.
asked() {
    local name=$1 hosts=$2 status=$3 pattern=$4 actual=0
    shift 4
    /usr/bin/time -q -f "${name}_$hosts wall_s %e peak_kib %M" "$strata" -C "$work/project" "$@" \
        > "$work/answer" || actual=$?
    if [ "$actual" != "$status" ] || ! grep -q "$pattern" "$work/answer"; then
        cat "$work/answer" >&2
        exit 1
    fi
}

# Changes the first key of the lowest layer that is a number.
ask_as_site() {
    local hosts=$1 common=$work/project/data/common.yaml key
    printf '[site]\ndata-hierarchy = "data/hierarchy.yaml"\nfacts = "../fleet/facts"\n' > "$work/project/strata.toml"
    git -C "$work/project" init -q
    git -C "$work/project" add -A
    git -C "$work/project" -c user.name=T -c user.email=t@example.com commit -qm Data
    key=$(sed -nE '/^[a-z0-9_]+: [0-9]+$/{s/:.*//p;q}' "$common")
    asked lookup "$hosts" 0 ' hosts ' lookup "$key" --hosts
    sed -i -E "s/^$key: .*/&1/" "$common"
    asked diff "$hosts" 4 " of $hosts hosts change" diff
}

[ $# -gt 0 ] || set -- 1000 10000
for hosts; do
    python3 -B benches/generators/gen_layers.py "$work/fleet" --hosts "$hosts"
    "$target/manifest" "$work/fleet" "$work/project"
    project=("$work/project" --hosts "$work/fleet/facts"
        --data-hierarchy "$work/project/data/hierarchy.yaml")
    timed validate "$hosts" "$strata" validate "${project[@]}"
    timed compile "$hosts" "$strata" compile "${project[@]}" --out-dir "$work/bundles"
    [ "$(find "$work/bundles" -name '*.bundle' | wc -l)" = "$hosts" ]
    find "$work/bundles" -name '*00.*.bundle' -exec "$strata" bundle verify {} \; > "$work/digests"
    echo "bundles_$hosts mib $(du -sm --apparent-size "$work/bundles" | cut -f1)"
    ask_as_site "$hosts"
    rm -rf "$work/fleet" "$work/project" "$work/bundles"
done

# One host, including process startup.
example=(examples/webstack --facts examples/webstack/facts/web1.json
    --data-hierarchy examples/webstack/layers/hierarchy.yaml)
best=1000000000
for _ in $(seq 50); do
    start=$(date +%s%N)
    "$strata" validate "${example[@]}"
    took=$(($(date +%s%N) - start))
    best=$((took < best ? took : best))
done
echo "validate_webstack best_us_of_50 $((best / 1000))"
