#!/bin/sh
set -e
# With an assignment of its own, a failure of Strata stops the script.
settings=$(strata merge config/default.yaml "config/$1.yaml" --format env)
eval "$settings"
echo "$WORKERS workers for $DB_HOST:$DB_PORT"
