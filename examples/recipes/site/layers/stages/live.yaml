app: {log_level: warn}
packages: {strace: false}
# A real password belongs in a layer with `decrypt: sops`. This one tests that no tool expands it.
db_password: 'hunter2 {{ 1 + 1 }} ${HOME} "x"'
