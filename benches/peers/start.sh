#!/usr/bin/env bash
# Times the start of the static program next to that of `true`, and prints its size.
#
# Usage: benches/peers/start.sh
#
# Needs hyperfine, and the program of `cargo xtask dist`, unless STRATA_PROGRAM names another one.
set -euo pipefail
cd "$(dirname "$0")/../.."
strata=$(realpath -e "${STRATA_PROGRAM:-${CARGO_TARGET_DIR:-target}/$(uname -m)-unknown-linux-musl/dist/strata}")
cd examples/first
PATH=$(dirname "$strata"):$PATH

[ "$(strata lookup port)" = 8080 ]
hyperfine --shell=none --warmup 50 --runs 1000 true 'strata --version' 'strata lookup port' \
    'strata -C ../site lookup profile::packages --node web01.example.com --explain'
echo "$(wc -c <"$strata") bytes"
