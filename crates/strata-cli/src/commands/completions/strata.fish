# Completion for strata in fish.
function __strata_complete
    set --local --export STRATA_COMPLETE (commandline --current-process --cut-at-cursor | string collect)
    strata completions fish 2>/dev/null </dev/null
end
complete --command strata --no-files --keep-order --arguments '(__strata_complete)'
