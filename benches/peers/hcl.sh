#!/bin/sh
# Compares Strata with Go's HCL and hcl-edit on the same files, and prints the ratios.
# Requires Go 1.22 and Python.
#
# usage: benches/peers/hcl.sh [DIR]     (DIR contains *.hcl and *.tfvars; exprs-*.hcl are evaluated with
#                                        the variables in exprs.vars.json)
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)

command -v go >/dev/null 2>&1 || { echo "hcl.sh: Go is missing, see https://go.dev/dl" >&2; exit 4; }
(cd "$root" && cargo build --quiet --profile dist -p strata-bench --bin hcl)
bin=${CARGO_TARGET_DIR:-$root/target}/dist
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
(cd "$here/hclsyntax" && go build -o "$work/hclsyntax" .)

files=${1:-}
if [ -z "$files" ]; then
    files=$work/files
    mkdir "$files"
    python3 "$root/benches/generators/gen_hcl.py" --all "$files" --sizes 100K,1M,10M >/dev/null
fi

rate() { "$@" | sed -n 's/^mb_per_s //p'; }
ratio() { awk -v a="$1" -v b="$2" 'BEGIN { printf "%.0f", a / b }'; }

# hcl-edit has no formatter, so both ratios are to its parser.
row='%-20s %7s %7s %5s %9s %7s %5s %8s %6s %6s\n'
printf "$row" 'MB a second' parse Go ratio format Go ratio hcl-edit parse format
for file in "$files"/*.hcl "$files"/*.tfvars; do
    [ -e "$file" ] || continue
    gp=$(rate "$work/hclsyntax" parse "$file") sp=$(rate "$bin/hcl" parse "$file")
    ep=$(rate "$bin/hcl" hcl-edit "$file")
    sf=$(rate "$bin/hcl" format "$file") gf=$(rate "$work/hclsyntax" format "$file")
    printf "$row" "$(basename "$file")" "$sp" "$gp" "$(ratio "$sp" "$gp")" "$sf" "$gf" "$(ratio "$sf" "$gf")" \
        "$ep" "$(ratio "$sp" "$ep")" "$(ratio "$sf" "$ep")"
done

[ -f "$files/exprs.vars.json" ] || exit 0
printf '\n%-22s %11s %11s %6s %11s %11s %6s\n' \
    'expressions a second' 'Go' Strata ratio 'Go once' Strata ratio
for file in "$files"/exprs-*.hcl; do
    [ -e "$file" ] || continue
    for mode in evaluate once; do
        "$work/hclsyntax" "$mode" "$file" "$files/exprs.vars.json" >"$work/g$mode"
        "$bin/hcl" "$mode" "$file" "$files/exprs.vars.json" >"$work/s$mode"
    done
    get() { sed -n "s/^expressions_per_s //p" "$work/$1"; }
    ge=$(get gevaluate) se=$(get sevaluate) go=$(get gonce) so=$(get sonce)
    printf '%-22s %11s %11s %6s %11s %11s %6s\n' "$(basename "$file")" \
        "$ge" "$se" "$(ratio "$se" "$ge")" "$go" "$so" "$(ratio "$so" "$go")"
done
