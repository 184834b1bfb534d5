# Completion for strata in Bash 3.2 or newer.
_strata() {
    local candidate
    COMPREPLY=()
    while IFS= read -r candidate; do
        COMPREPLY+=("$candidate")
    done < <(STRATA_COMPLETE=${COMP_LINE:0:COMP_POINT} STRATA_COMPLETE_WORD=$2 \
        "${1/#\~/$HOME}" completions bash 2>/dev/null </dev/null)
    # A directory or `--option=` goes on.
    if [[ ${COMPREPLY[0]-} == *[/=] ]]; then compopt -o nospace 2>/dev/null; fi
}
complete -F _strata strata
