# Shared by the scripts of the GitHub Action and the GitLab template. See docs/ci.md.
# Settings arrive in STRATA_CI_* variables, so no input is ever parsed as code.
# The scripts avoid what Bash 3.2 lacks, because macOS has that version.
# shellcheck shell=bash

fail() {
    printf 'error: %s\n' "$1" >&2
    [ $# = 1 ] || printf 'help: %s\n' "$2" >&2
    exit 1
}

warn() {
    printf 'warning: %s\n' "$1" >&2
}

# Prints the SHA-256 of standard input.
sha256() {
    if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -d ' ' -f 1
}
