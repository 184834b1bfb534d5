#compdef strata
# Completion for strata in Zsh.
_strata() {
    local entry value
    local -a finished open
    local typed="${words[1,CURRENT-1]} $QIPREFIX$PREFIX"
    for entry in ${(f)"$(STRATA_COMPLETE=$typed strata completions zsh 2>/dev/null </dev/null)"}; do
        value=${${entry%%$'\t'*}//(#m)[\\:]/\\$MATCH}
        # A directory or `--option=` goes on.
        if [[ $value == *[/=] ]]; then
            open+=("$value")
        else
            finished+=("$value${${entry#*$'\t'}:+:}${entry#*$'\t'}")
        fi
    done
    _describe -V value finished -- open -S ''
}
# Zsh runs this file as the function itself if it is in `fpath`.
if [[ $funcstack[1] == _strata ]]; then _strata; else compdef _strata strata; fi
