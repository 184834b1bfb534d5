#!/usr/bin/env bash
# Times runs that have nothing to do: `strata apply` of a bundle and of a manifest, and `puppet apply`.
#
# Usage: benches/peers/apply.sh [RESOURCES]    default: 1000
#
# All three manage the same files in a scratch directory; every 20th resource is a directory. Each must first
# create the same tree from nothing, and then leave it untouched. Prints the median wall time of whole processes.
# Needs Puppet (apt-get install puppet-agent). Builds the optimized binary, unless STRATA_PROGRAM names one.
set -euo pipefail
cd "$(dirname "$0")/../.."
count=${1:-1000} rounds=7 user=$(id -un) group=$(id -gn)

fail() { echo "apply.sh: $*" >&2; exit 1; }
command -v puppet >/dev/null || fail 'puppet is missing: install the package puppet-agent'
[ -n "${STRATA_PROGRAM:-}" ] || cargo build --profile dist --quiet -p strata-cli
strata=$(realpath "${STRATA_PROGRAM:-${CARGO_TARGET_DIR:-target}/dist/strata}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p project puppet root/{etc,srv}
getent passwd "$user" >root/etc/passwd
getent group "$group" >root/etc/group

# resource TYPE ENSURE PATH MODE [CONTENT]: declares it in all three languages.
resource() {
    local content=${5:+\"$5\"}
    printf '%s\n' "resource \"$1\" \"r$n\" {" "path = \"$3\"" "owner = \"$user\"" "group = \"$group\"" \
        "mode = \"$4\"" "${content:+content = $content}" '}' >>project/main.hcl
    echo "    - $3: {ensure: $2, owner: $user, group: $group, mode: '$4'${content:+, content: $content}}" >>manifest
    echo "file { '$work/root$3': ensure => $1, owner => '$user', group => '$group', mode => '$4'," \
        "${content:+content => $content} }" >>site.pp
}

printf 'ccm:\n  resources:\n  - file:\n' >manifest
settings=$(printf 'setting_%d = a typical value\\n' {1..20})
for ((n = 0; n < count; n++)); do
    if ((n % 20 == 0)); then
        resource directory directory "/srv/$((n / 20))" 0750
    else
        resource file present "/srv/$((n / 20))/$n.conf" 0640 "id = $n\\n$settings"
    fi
done
echo '{}' >facts.json
"$strata" compile project --quiet --facts facts.json --out bundle

run() {
    if [ "$1" = puppet ]; then
        # Without facts and reports, which favors Puppet. Facter would also query cloud metadata.
        puppet apply site.pp --no-report --{conf,code,var,log,run,ssl,public}dir="$work/puppet" \
            --no-manage_internal_file_permissions --facts_terminus=memory "${@:2}"
    else
        "$strata" apply "$1" --root root
    fi >log 2>&1 || fail "$1: $(cat log)"
}

# state FORMAT: lists the files with their digests, and with these attributes of `find -printf`.
state() { find root/srv -mindepth 1 -printf "%p $1\n" -type f -exec sha256sum {} + | sort; }

for name in puppet bundle manifest; do
    rm -rf root/srv/*
    run $name
    [ "$(find root/srv -mindepth 1 | wc -l)" = "$count" ] || fail "$name did not create $count paths"
    state '%m %u %g' >$name.state
    cmp -s puppet.state $name.state || fail "$name and puppet create different files"
done

before=$(state '%i %C@')
for _ in $(seq $rounds); do
    for name in puppet bundle manifest; do
        start=${EPOCHREALTIME/[.,]/}
        run $name --detailed-exitcodes
        echo $((${EPOCHREALTIME/[.,]/} - start)) >>$name.times
        [ $name = puppet ] || grep -qx "no changes; $count as desired" log || fail "$name: $(cat log)"
    done
done
[ "$(state '%i %C@')" = "$before" ] || fail 'a run with nothing to do touched a file'

median() { sort -n "$1.times" | sed -n "$((rounds / 2 + 1))p"; }
printf '%-34s %14s %14s %8s\n' '' "Puppet $(puppet --version)" Strata ratio
for name in bundle manifest; do
    awk -v name="$count resources, $name, wall ms" -v p="$(median puppet)" -v s="$(median $name)" \
        'BEGIN { printf "%-34s %14.1f %14.1f %8.0f\n", name, p / 1000, s / 1000, p / s }'
done
