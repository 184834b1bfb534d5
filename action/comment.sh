#!/usr/bin/env bash
# Posts a report as a comment, or updates the comment of an earlier run.
#
# Usage: comment.sh github|gitlab API PROJECT NUMBER [FILE]
#
# Without a file, it only withdraws the earlier verdict, in case this run ends before it has one.
set -euo pipefail
# shellcheck source=action/lib.sh
. "$(dirname "$0")/lib.sh"
api=$2
report=${5:-}
if [ "$1" = github ]; then
    comments=repos/$3/issues/$4/comments
    update_path=repos/$3/issues/comments
    update_method=PATCH
else
    comments=projects/$3/merge_requests/$4/notes
    update_path=$comments
    update_method=PUT
fi

# request METHOD PATH [OPTION...]: the token goes through a pipe, because other users can read arguments.
# `--retry` covers a timeout, 429 and the usual 5xx, and follows `Retry-After`.
request() {
    printf 'Authorization: Bearer %s\n' "$STRATA_CI_TOKEN" |
        curl --disable --silent --show-error --fail --max-time 60 --retry 5 --retry-max-time 180 \
            --header @- --request "$1" --url "$api/$2" "${@:3}"
}

# send METHOD PATH
send() {
    request "$1" "$2" --header 'Content-Type: application/json' --data-binary "@$body" >/dev/null
}

# Each site in a repository has its own comment. A hash keeps its path from ending the marker.
site=$(git rev-parse --show-prefix)
marker='<!-- strata diff -->'
[ -z "$site" ] || marker="<!-- strata diff $(sha256 <<<"$site") -->"

body=$(mktemp)
trap 'rm -f "$body"' EXIT
if [ -n "$report" ]; then
    cat "$report"
else
    echo '### Strata: the check of the latest commit has not finished'
fi | jq --raw-input --slurp --arg marker "$marker" '{body: ($marker + "\n" + .)}' >"$body"

# Anyone can write the marker, so the author must match too. On GitHub, the token of a job has no user, and posts as a bot.
if [ "$1" = github ]; then
    user=$(request GET user 2>/dev/null | jq .id) || user=null
else
    user=$(request GET user | jq .id)
fi

# A request that was repeated may have left two comments.
has_comment=false
for ((page = 1; ; page++)); do
    listed=$(request GET "$comments?per_page=100&page=$page")
    ids=$(jq --arg marker "$marker" --argjson user "$user" '
        def is_ours: if $user then (.user // .author).id == $user else .user.type == "Bot" end;
        .[] | select(is_ours and (.body | startswith($marker))) | .id | numbers' <<<"$listed")
    for id in $ids; do
        send "$update_method" "$update_path/$id"
        has_comment=true
    done
    [ "$(jq length <<<"$listed")" = 100 ] || break
done
if [ -n "$report" ] && ! $has_comment; then
    send POST "$comments"
fi
