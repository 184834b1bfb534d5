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

fetch() {
    # The job may lack the credentials for a private Terraform module. The report then compares the arguments of its calls.
    local modules=(strata fetch modules --if-any --locked --revision HEAD)
    if ! "${modules[@]}" ${base:+--revision "$base"}; then
        # A change that repairs the Puppetfile must be able to pass. The report says what was not compared.
        [ -n "$base" ] || return
        "${modules[@]}" || return
        warn 'cannot fetch all modules of the base'
    fi
    if [ -n "${STRATA_PUPPETDB_URL:-}" ] && [ -z "${STRATA_CI_FACTS:-}" ]; then
        strata fetch hosts
    fi
}

lint() {
    gate lint "$@" --format concise >"$reports/findings"
    if [ "$format" = github ]; then
        gate lint "$@" --format github >"$reports/lint"
    else
        # GitLab compares the whole reports of two commits, and takes a finding that is left out as resolved.
        # An old error is in this report too, so its status does not count.
        strata lint --format gitlab ${STRATA_CI_FACTS:+"--facts=$STRATA_CI_FACTS"} >"$reports/lint" || true
        # That report does not appear in the log.
        cat "$reports/findings"
    fi
}

# Prints the first findings of `lint`, errors first. The indentation makes them a block of code, which no text can end.
findings() {
    [ -s "$reports/findings" ] || return 0
    local error=': error\['
    printf 'New findings of %s:\n\n' "\`strata lint\`"
    { grep -e "$error" "$reports/findings" || true; grep -v -e "$error" "$reports/findings" || true; } | awk '
        { size += length($0) + 5 }
        NR <= 20 && size <= 8000 { print "    " $0; shown++ }
        END { if (NR > shown) print "\nThe log of the job has " (NR - shown) " more." }'
    echo
}

# finish STATUS VERDICT
finish() {
    {
        printf '### Strata: %s\n\n' "$2"
        findings
        cat "$reports/diff.md"
    } | tee "$reports/report.md"
    exit "$1"
}

: >"$reports/diff.md"
: >"$reports/findings"
: >"$reports/lint"
if ! fetch; then
    is_finished=false
elif [ -n "$base" ]; then
    echo "comparing with $base"
    # GitHub takes 65,536 characters in a comment, and the findings may take 8,000.
    gate diff "$base" --format markdown --limit 55000 >"$reports/diff.md"
    lint --since "$base"
else
    echo 'This is the first commit, so every error is new.' >"$reports/diff.md"
    lint --catalogs
fi

if ! $is_finished; then
    finish 1 'the check did not finish; see the log of the job'
elif $has_errors; then
    finish 4 'this change adds errors'
else
    finish 0 'no new errors'
fi
