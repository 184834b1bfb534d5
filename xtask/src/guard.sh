#!/bin/sh
# Runs $GUARD_PROGRAM with the arguments of `strata`, unless they work on a host outside $GUARD_SCRATCH.
# This is a script so that cases written in shell can have it on their PATH.

refuse() {
    echo 'refused: in a test, this command needs a `--root` inside the scratch directory' >&2
    exit 125
}

words='' previous='' root='' directory=.
for word; do
    case $previous in
        --root) root=$word ;;
        -C | --directory) directory=$word ;;
        --color | --message-format | --log-format) ;;
        *) case $word in
            -h | --help) words=help && break ;;
            --) break ;;
            --root=*) root=${word#*=} ;;
            --directory=* | -C=*) directory=${word#*=} ;;
            -C?*) directory=${word#-C} ;;
            -*) ;;
            *) words="$words$word " ;;
        esac ;;
    esac
    previous=$word
done

case $words in
    'plan '* | 'apply '* | 'agent '* | 'deploy '* | 'deploy-host '* | 'bundle extract '*)
        [ -n "$root" ] && scratch=$(realpath -e -- "$GUARD_SCRATCH") || refuse
        case $(cd -- "$directory" && realpath -m -- "$root")/ in "$scratch"/*) ;; *) refuse ;; esac
esac
[ -z "$GUARD_PROGRAM" ] || exec "$GUARD_PROGRAM" "$@"
