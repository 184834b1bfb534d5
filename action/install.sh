#!/usr/bin/env bash
# Installs Strata.
#
#   install.sh download DIR   writes DIR/strata, or nothing if the caller must build it
#   install.sh key            prints a name for a build of this source on this system
#   install.sh build DIR      writes DIR/bin/strata, unless a cache has restored it
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=action/lib.sh
. "$project/action/lib.sh"

release_target() {
    case $(uname -sm) in
        'Linux x86_64') echo x86_64-unknown-linux-musl ;;
        'Linux aarch64') echo aarch64-unknown-linux-musl ;;
        'Darwin x86_64') echo x86_64-apple-darwin ;;
        'Darwin arm64') echo aarch64-apple-darwin ;;
        Linux*) echo "$(uname -m)-unknown-linux-musl" ;;
        *) fail 'this system is not supported' 'use a runner with Linux or macOS' ;;
    esac
}

# get URL FILE: returns 1 if there is no such file. An outage ends the script, so that it cannot start a long build.
get() {
    local status
    status=$(curl --silent --show-error --globoff --location --proto-redir =https --retry 2 --max-time 300 \
        --output "$2" --write-out '%{http_code}' --url "$1") || fail "cannot download ${1##*/}"
    case $status in
        200) return 0 ;;
        404) return 1 ;;
        *) fail "cannot download ${1##*/}: HTTP status $status" ;;
    esac
}

# no_release REASON: a build cannot replace a program that the user has named.
no_release() {
    [ -z "${STRATA_CI_VERSION:-}${STRATA_CI_SHA256:-}" ] ||
        fail "$1" "check the inputs 'version' and 'sha256', or remove them to build from source"
    echo "$1; using a build from source"
    exit 0
}

download() {
    local directory=$1 version target stem expected actual
    target=$(release_target)
    version=${STRATA_CI_VERSION:-${STRATA_CI_REF:-}}
    version=${version#v}
    [[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ ]] || no_release 'no release is named'
    stem=strata-$version-$target
    local release=${STRATA_CI_RELEASES%/}/v$version archive=$stem.tar.gz

    expected=$(tr A-F a-f <<<"${STRATA_CI_SHA256:-}")
    if [ -z "$expected" ]; then
        get "$release/SHA256SUMS" "$scratch/sums" || no_release "release $version is not published"
        grep -Eq '^[0-9a-f]{64}  ' "$scratch/sums" || fail 'SHA256SUMS has no checksums'
        expected=$(awk -v name="$archive" '$2 == name { print $1 }' "$scratch/sums")
        [ -n "$expected" ] || no_release "release $version has no program for $target"
    fi
    get "$release/$archive" "$scratch/archive" || fail "release $version lacks $archive"
    actual=$(sha256 <"$scratch/archive")
    [ "$actual" = "$expected" ] || fail "checksum mismatch for $archive: expected $expected, found $actual"

    tar -xzOf "$scratch/archive" "$stem/strata" >"$scratch/strata"
    mkdir -p "$directory"
    install -m 755 "$scratch/strata" "$directory/strata"
}

# GitHub delivers an action without its commit, and a branch moves. So the key comes from the files.
key() {
    cd "$project"
    {
        uname -sm
        # Unlike a release, a build depends on the system's C library.
        getconf GNU_LIBC_VERSION 2>/dev/null || true
        find Cargo.toml Cargo.lock crates -type f -print0 | LC_ALL=C sort -z | xargs -0 cat
    } | sha256
}

build() {
    [ ! -x "$1/bin/strata" ] || return 0
    command -v cargo >/dev/null || fail 'cannot build Strata without cargo' 'install Rust, or use a release'
    # In the control repository, its rust-toolchain.toml would choose the compiler.
    cd "$project"
    cargo install --locked --force --path crates/strata-cli --target-dir "$scratch" --root "$1"
}

unset STRATA_CI_TOKEN
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
case ${1:-} in
    download) download "$2" ;;
    key) key ;;
    build) build "$2" ;;
    *) fail 'expected download, key or build' ;;
esac
