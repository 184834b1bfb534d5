# Finds the commit to compare with, and fetches what a shallow checkout lacks. Sourced, after lib.sh.
# Each base_* function sets `base`. It stays empty only for the first commit of a repository.
# shellcheck shell=bash

base=

# github.sh replaces this, to add credentials.
remote_git() { git "$@"; }

is_shallow() { [ "$(git rev-parse --is-shallow-repository)" = true ]; }

# parent N: reads the commit itself, because a shallow checkout has no HEAD^.
parent() {
    git cat-file commit HEAD | sed -n '1,/^$/s/^parent //p' | sed -n "$1p"
}

# fetch_commit REVISION: prints the ID of a commit, a branch or a tag. It fetches only what the checkout lacks.
fetch_commit() {
    git rev-parse --quiet --verify --end-of-options "$1^{commit}" && return
    # This rejects refspecs such as `a:b`, with which a fetch would write a branch.
    git check-ref-format "refs/$1" || return
    local options=(--quiet --no-tags --no-recurse-submodules)
    # A depth would cut the history of a full clone.
    if is_shallow; then options+=(--depth=1); fi
    remote_git fetch "${options[@]}" -- origin "${1#origin/}" || return
    git rev-parse --verify 'FETCH_HEAD^{commit}'
}

# base_at REVISION
base_at() {
    base=$(fetch_commit "$1") ||
        fail "cannot fetch the base $(printf %q "$1")" 'name a branch, a tag or a full commit ID, or check out the whole history'
}

# fork_point COMMIT: prints the commit where HEAD left that history, or nothing if they are unrelated.
fork_point() {
    if is_shallow; then
        remote_git fetch --quiet --no-tags --no-recurse-submodules --unshallow origin "$1" "$(git rev-parse HEAD)" ||
            fail 'cannot fetch the history' 'check out the whole history'
    fi
    git merge-base "$1" HEAD || true
}

# base_of_fork REVISION: the newer commits of a branch would look as if the change reverted them.
base_of_fork() {
    local fork
    base_at "$1"
    fork=$(fork_point "$base")
    base=${fork:-$base}
}

# base_of_push COMMIT_BEFORE DEFAULT_BRANCH: the commit is all zeros for a new branch, and empty for other events.
base_of_push() {
    if [[ $1 == *[!0]* ]]; then
        base=$(fetch_commit "$1") && return
        warn 'cannot fetch the commit before this push; a forced push may have removed it'
    fi
    if [ -n "$2" ]; then
        base_at "origin/$2"
        base=$(fork_point "$base")
    fi
    if [ -z "$base" ] || [ "$base" = "$(git rev-parse HEAD)" ]; then
        base=$(parent 1)
        [ -z "$base" ] || base_at "$base"
    fi
}

# Strata compares a submodule only if it has the commits of both sides.
fetch_base_submodules() {
    [ -n "$base" ] || return 0
    local top entry commit path
    top=$(git rev-parse --show-toplevel)
    [ -e "$top/.gitmodules" ] || return 0
    while IFS= read -r -d '' entry; do
        [[ $entry == 160000* ]] || continue
        read -r _ _ commit _ <<<"$entry"
        path=$top/${entry#*$'\t'}
        [ -e "$path/.git" ] || continue
        (cd "$path" && fetch_commit "$commit" </dev/null >/dev/null) || warn "cannot fetch commit $commit of a submodule"
    done < <(git ls-tree -r -z --full-tree "$base")
}
