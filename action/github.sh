#!/usr/bin/env bash
# The steps of action.yml. Usage: github.sh prepare|check
set -euo pipefail
scripts=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=action/lib.sh
. "$scripts/lib.sh"
# shellcheck source=action/base.sh
. "$scripts/base.sh"

output() { printf '%s=%s\n' "$1" "$2" >>"$GITHUB_OUTPUT"; }
event() { jq --raw-output "$1 // empty" "$GITHUB_EVENT_PATH"; }

# A checkout with `persist-credentials: false` cannot fetch by itself. The empty helper keeps others from storing the token.
remote_git() {
    # shellcheck disable=SC2016 # The helper expands the token, which keeps it out of the arguments.
    local helper='!answer() { echo username=x-access-token; echo "password=$STRATA_CI_TOKEN"; }; answer'
    GIT_TERMINAL_PROMPT=0 git -c credential.helper= -c "credential.$GITHUB_SERVER_URL.helper=$helper" "$@"
}

# comment [FILE]
comment() {
    local number
    number=$(event .pull_request.number)
    if [ -n "$number" ] && [ "$STRATA_CI_COMMENT" = true ]; then
        "$scripts/comment.sh" github "$GITHUB_API_URL" "$GITHUB_REPOSITORY" "$number" "$@" ||
            echo "::notice::cannot comment; see the job summary. Comments need 'pull-requests: write', which forks do not get."
    fi
}

prepare() {
    command -v jq >/dev/null || fail 'the action needs jq' 'install it on the runner'
    comment
    unset STRATA_CI_TOKEN
    local programs key pins cache=${XDG_CACHE_HOME:-$HOME/.cache}
    programs=$(mktemp -d "$RUNNER_TEMP/strata.XXXXXX")
    "$scripts/install.sh" download "$programs"
    if [ ! -e "$programs/strata" ]; then
        key=$("$scripts/install.sh" key)
        output build-key "strata-program-$key"
        # actions/cache finds an entry only under the same path, and RUNNER_TEMP can differ between jobs.
        output build-path "$cache/strata-builds/$key"
        programs=$cache/strata-builds/$key/bin
    fi
    echo "$programs" >>"$GITHUB_PATH"

    # The key only decides when the cache is saved again, so it covers each file that may name a module.
    pins=$(git ls-files --stage '*Puppetfile' .fixtures.yml metadata.json '*strata.lock' '*.tf' '*.tf.json' '*.tofu' '*.hcl')
    if [ -n "$pins" ]; then
        output modules-key "strata-modules-$(sha256 <<<"$pins")"
        # The directory above this one also has the facts, which can be private.
        output modules-path "$cache/strata/modules-1"
        # Saving a path that does not exist fails, and there may be nothing to fetch.
        (umask 077 && mkdir -p "$cache/strata/modules-1")
    fi
}

base_of_pull_request() {
    if [ "$(parent 2)" = "$(event .pull_request.head.sha)" ]; then
        # HEAD is GitHub's trial merge. Its first parent can be newer than the base in the event.
        base_at "$(parent 1)"
        return
    fi
    base_at "$(event .pull_request.base.sha)"
    base=$(fork_point "$base")
    # With `pull_request_target`, the default checkout is the target branch, which would always pass.
    if [ -z "$base" ] || ! git merge-base --is-ancestor "$(event .pull_request.head.sha)" HEAD 2>/dev/null; then
        fail 'the checkout does not contain the pull request' "run the workflow on 'pull_request', with the default checkout"
    fi
}

check() {
    local number reports resume status=0
    number=$(event .pull_request.number)
    if [ -n "$STRATA_CI_BASE" ]; then
        base_of_fork "$STRATA_CI_BASE"
    elif [ -n "$number" ]; then
        base_of_pull_request
    elif [ "$GITHUB_EVENT_NAME" = merge_group ]; then
        base_at "$(event .merge_group.base_sha)"
    else
        base_of_push "$(event .before)" "$(event .repository.default_branch)"
    fi
    fetch_base_submodules

    reports=$(mktemp -d "$RUNNER_TEMP/strata.XXXXXX")
    # The report quotes the site's files, in which a line can look like a workflow command.
    resume=$(head -c 32 /dev/urandom | sha256)
    echo "::stop-commands::$resume"
    "$scripts/check.sh" github "$base" "$reports" 2>&1 || status=$?
    echo "::$resume::"
    cat "$reports/lint"
    cat "$reports/report.md" >>"$GITHUB_STEP_SUMMARY"

    comment "$reports/report.md"
    output base "$base"
    output report "$reports/report.md"
    output status "$status"
}

cd -- "$STRATA_CI_DIRECTORY"
git rev-parse --verify HEAD >/dev/null || fail 'cannot read the checkout' 'run actions/checkout before this action'
case $1 in
    prepare) prepare ;;
    check) check ;;
esac
