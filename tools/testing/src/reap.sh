#!/bin/sh
# Kills the processes of tests. Each line of input is the home directory of a test that is over.
# The input ends with the test program, and then so do all that are left.
#
# Usage: reap.sh PARENT_OF_THE_HOMES

export LC_ALL=C
# Any process may end by itself meanwhile.
exec 2>/dev/null

# kill_trees ID...: a child may have cleared its environment. A stopped process starts no more of them.
kill_trees() {
    for id; do
        kill -STOP "$id"
        children=$(cat /proc/"$id"/task/*/children)
        kill -KILL "$id"
        # shellcheck disable=SC2086
        kill_trees $children
    done
}

# reap START_OF_A_HOME: a process may start another just before it is killed, so this looks again.
reap() {
    for _ in 1 2 3 4 5; do
        files=$(grep -lF "STRATA_TEST=$1" /proc/[0-9]*/environ)
        [ -n "$files" ] || return 0
        for file in $files; do
            file=${file#/proc/}
            kill_trees "${file%/environ}"
        done
    done
}

while read -r home; do
    reap "$home"
done
reap "$1/"
rm -rf "$1"
