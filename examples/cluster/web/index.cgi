#!/bin/sh
# The application: it counts its visitors in the database.
if ! visits=$(redis-cli -e -h "$DATABASE" incr visits); then
    printf 'Status: 503 Service Unavailable\r\n\r\n'
    exit
fi
printf 'Content-Type: text/plain\r\n\r\n%s from %s, visitor %s\n' "$GREETING" "$(uname -n)" "$visits"
