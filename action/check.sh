#!/usr/bin/env bash
# Fetches modules and hosts, and runs the gate in the working directory.
#
# Usage: check.sh github|gitlab BASE DIR
#
# It writes DIR/report.md, and DIR/lint in the format of that service.
# The exit status is 0, 4 for new errors, or 1 if the check did not finish.
set -euo pipefail
# shellcheck source=action/lib.sh
. "$(dirname "$0")/lib.sh"
format=$1
base=$2
reports=$3
unset STRATA_CI_TOKEN

has_errors=false
is_finished=true
gate() {
    local status=0
    strata "$@" --fail-on errors ${STRATA_CI_FACTS:+"--facts=$STRATA_CI_FACTS"} || status=$?
    case $status in
        0) ;;
        4) has_errors=true ;;
        *) is_finished=false ;;
    esac
}

# Whether the site is a layered project with modules from git.
has_lock_file() {
    grep -qs data-hierarchy strata.toml && [ -n "$(git ls-files strata.lock '*/strata.lock')" ]
}

fetch() {
    if [ -e Puppetfile ] || [ -e .fixtures.yml ] || [ -e metadata.json ] || has_lock_file; then
        strata fetch modules --locked --revision HEAD || return
        # A change that repairs the Puppetfile must be able to pass. The report says what was not compared.
        [ -z "$base" ] || strata fetch modules --locked --revision "$base" || warn 'cannot fetch all modules of the base'
    elif [ -n "$(terraform_sources)" ]; then
        # The job may lack the credentials for a private module. The report then compares the arguments of its calls.
        strata fetch modules --revision "${base:-HEAD}" || warn 'cannot fetch all Terraform modules'
    fi
    if [ -n "${STRATA_PUPPETDB_URL:-}" ] && [ -z "${STRATA_CI_FACTS:-}" ]; then
        strata fetch hosts
    fi
}

lint() {
    gate lint "$@" --format "$format" >"$reports/lint"
    # GitLab's report does not appear in the log.
    if [ "$format" = gitlab ]; then gate lint "$@"; fi
}

# finish STATUS VERDICT
finish() {
    printf '### Strata: %s\n\n' "$2" | cat - "$reports/diff.md" | tee "$reports/report.md"
    exit "$1"
}

: >"$reports/diff.md"
: >"$reports/lint"
if ! fetch; then
    is_finished=false
elif [ -n "$base" ]; then
    echo "comparing with $base"
    # GitHub takes 65,536 characters in a comment.
    gate diff "$base" --format markdown --limit 60000 >"$reports/diff.md"
    lint --since "$base"
else
    echo 'This is the first commit, so every error is new.' >"$reports/diff.md"
    lint --catalogs
fi

if ! $is_finished; then
    finish 1 'the check did not finish; see the log of the job'
elif $has_errors; then
    finish 4 'this change adds errors; see the log of the job'
else
    finish 0 'no new errors'
fi
