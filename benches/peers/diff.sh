#!/usr/bin/env bash
# Times `strata diff`, `lookup --hosts` and `test` on a generated site, and compares `diff` with brute force.
#
# Usage: benches/peers/diff.sh [OPTION...]    options of gen_site.py, such as --hosts 100 --keys 300
#
# Each host has 60 KB of facts, except in the comparison with brute force.
# Prints the median wall time and the peak memory, with warm files. The peer is oracle_diff.py, which runs one lookup
# process per host and side, and keeps every value. So that comparison has only 1,000 hosts. Both must agree.
# Needs Python, git and GNU time. Builds the optimized binary, unless STRATA_PROGRAM names one.
set -euo pipefail
cd "$(dirname "$0")/../.."
project=$PWD rounds=${ROUNDS:-9} size=(--hosts 10000 --keys 5000 --modules 60 --levels 12 "$@")

fail() { echo "diff.sh: $*" >&2; exit 1; }
[ -x /usr/bin/time ] || fail 'GNU time is missing: install the package time'
[ -n "${STRATA_PROGRAM:-}" ] || cargo build --profile dist --quiet -p strata-cli
strata=$(realpath "${STRATA_PROGRAM:-${CARGO_TARGET_DIR:-target}/dist/strata}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# measure TASK STATUS PATTERN ARGUMENT...: the output must have a line that matches the pattern.
measure() {
    rm -f ../times
    for _ in $(seq "$rounds"); do
        local status=0
        /usr/bin/time --quiet --format '%e %M' --append --output ../times "$strata" "${@:4}" >../out || status=$?
        [ $status = "$2" ] || fail "$1: status $status instead of $2"
        grep -Eq "$3" ../out || fail "$1: unexpected output: $(head -c 300 ../out)"
    done
    printf '%-52s %6s s %5s MiB\n' "$1" "$(cut -d' ' -f1 ../times | sort -n | sed -n "$((rounds / 2 + 1))p")" \
        $(($(cut -d' ' -f2 ../times | sort -n | tail -1) / 1024))
}

python3 tools/generated-sites/gen_site.py "$work" "${size[@]}"
cd "$work/site"
mapfile -t roles < <(cat facts/*/* | sed -n 's/^role: //p' | sort -u)
python3 "$project/benches/generators/real_facts.py" facts
echo /facts >.gitignore
git init -q
git add -A
git -c user.name=Bench -c user.email=bench@example.com -c commit.gpgsign=false -c gc.auto=0 commit -qm Before

everyone='^([0-9]+) of \1 hosts change'
# A unique merge makes a list of a map that another key digs into, so the hosts fail too.
declare -A headline=([deep]=$everyone [unique]='^([0-9]+) hosts fail; \1 of \1 hosts change')
sed -i 's/keep_days: 14/keep_days: 15/' data/common.yaml
measure 'diff of one line' 4 "$everyone" diff --data-only
for merge in deep unique; do
    git checkout -q .
    sed -i "s/^lookup_options:/&\n  '^.*': {merge: $merge}/" data/common.yaml
    measure "diff of \`merge: $merge\` for every key" 4 "${headline[$merge]}" diff --data-only
done
measure 'the same as JSON' 4 '^\{"hosts":([0-9]+),"changed":\1,' diff --data-only --format json
git checkout -q .

measure 'lookup --hosts' 0 '^[0-9]+ hosts .*"vim"' lookup profile::base::packages --hosts

# Half of the tests are for one role, and half for all hosts. One assertion in each of those needs the host's name.
mkdir tests
for number in $(seq 50); do
    cat <<YAML
- name: role $number
  where: facts.role == "${roles[number % ${#roles[@]}]}"
  expect: {profile::nightly::keep_days: 14}
  absent: [profile::retired_$number]
  assert: ['"vim" in lookup("profile::base::packages")']
- name: all $number
  expect: {profile::base::umask: '027'}
  assert:
    - len(lookup("profile::base::packages")) < 100 + $number
    - len(name) < 100 + $number
YAML
done >tests/all.yaml
measure '100 tests' 0 '^ran 100 tests .*: 100 passed' test

"$project/tools/check_diff.py" "$strata" role-value "${size[@]}" --hosts 1000
