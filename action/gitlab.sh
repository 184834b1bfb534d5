#!/usr/bin/env bash
# The job of gitlab.yml. It leaves the program in `bin` beside this script's directory, for later commands.
set -euo pipefail
scripts=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=action/lib.sh
. "$scripts/lib.sh"
# shellcheck source=action/base.sh
. "$scripts/base.sh"

project=${CI_MERGE_REQUEST_PROJECT_ID:-}
number=${CI_MERGE_REQUEST_IID:-}
if [ -z "$number" ] && [ -n "${CI_OPEN_MERGE_REQUESTS:-}" ]; then
    # A branch pipeline knows its merge requests as `group/project!7,group/project!9`. The API takes an encoded path too.
    IFS='!,' read -r project number _ <<<"$CI_OPEN_MERGE_REQUESTS"
    project=${project//\//%2F}
fi

# The default image has no jq.
install_jq() {
    command -v jq >/dev/null || { apt-get update -qq && apt-get install -y -qq jq >/dev/null; }
}

# comment [FILE]
comment() {
    [ -n "$number" ] && [ -n "${STRATA_CI_TOKEN:-}" ] || return 0
    if ! { install_jq && "$scripts/comment.sh" gitlab "$CI_API_V4_URL" "$project" "$number" "$@"; }; then
        warn "cannot comment; the job needs jq, and STRATA_CI_TOKEN needs the scope 'api'"
    fi
}

(cd -- "${STRATA_CI_DIRECTORY:-.}" && comment)

# GitLab takes caches and artifacts only from the checkout. Ignoring them keeps them out of the diff.
work=$CI_PROJECT_DIR/.strata-ci
mkdir -p "$work"
echo '*' >"$work/.gitignore"

programs=${scripts%/*}/bin
mkdir -p "$programs"
"$scripts/install.sh" download "$programs"
if [ ! -e "$programs/strata" ]; then
    build=$work/builds/$("$scripts/install.sh" key)
    # Builds of other sources would make the cache grow with each upgrade.
    [ -d "$build" ] || rm -rf "$work/builds"
    "$scripts/install.sh" build "$build"
    cp "$build/bin/strata" "$programs"
fi
PATH=$programs:$PATH

cd -- "${STRATA_CI_DIRECTORY:-.}"
if [ -n "${STRATA_CI_BASE:-}" ]; then
    base_of_fork "$STRATA_CI_BASE"
elif [ -n "${CI_MERGE_REQUEST_IID:-}" ]; then
    # Only merged results and merge trains set the first variable. Their HEAD contains the target branch.
    base_at "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}"
elif [ "${CI_COMMIT_BRANCH:-$CI_DEFAULT_BRANCH}" != "$CI_DEFAULT_BRANCH" ]; then
    # This pipeline may decide a merge, so it covers all commits of the branch, and not just the last push.
    base_of_push '' "$CI_DEFAULT_BRANCH"
else
    base_of_push "${CI_COMMIT_BEFORE_SHA:-}" "$CI_DEFAULT_BRANCH"
fi
fetch_base_submodules

status=0
"$scripts/check.sh" gitlab "$base" "$work" || status=$?
[ -s "$work/lint" ] || echo '[]' >"$work/lint"
mv "$work/lint" "$work/code-quality.json"

comment "$work/report.md"
exit "$status"
