#!/usr/bin/env bash
# Runs the specs of Puppet and stdlib under the hooks, and writes WORK/snippets.jsonl. See README.md.
set -euo pipefail

if [ $# -ne 3 ]; then
    echo "usage: capture.sh PUPPET_CHECKOUT STDLIB_CHECKOUT WORK" >&2
    exit 2
fi
here=$(dirname "$(realpath "$0")")
mkdir -p "$3/modules"
work=$(realpath "$3")
export SNIPPETS=$work/snippets.jsonl
rm -rf "$SNIPPETS" "$work/modules/stdlib"
cp -R "$2" "$work/modules/stdlib"
rm -rf "$work/modules/stdlib/.git"

# specs DIRECTORY NAME ARGUMENT…
# A failing example still gives its snippets, so only the summary is shown.
specs() {
    local log=$work/$2.log
    (cd "$1" && rspec --options /dev/null --require "$here/$2_hook.rb" "${@:3}" >"$log" 2>&1) || true
    grep -E '^[0-9]+ examples' "$log"
}

specs "$1" puppet spec/unit/pops/{evaluator,loaders,lookup,parser,serialization,types,validator} \
    spec/unit/{functions,parser} spec/integration/parser
# The snippets of `loadjson` and `loadyaml` would fetch URLs.
specs "$2" stdlib --exclude-pattern 'spec/functions/load{json,yaml}_spec.rb' \
    --pattern 'spec/{functions,type_aliases}/**/*_spec.rb'
wc -l "$SNIPPETS"
