classes: [role::postgresql]
profile::accounts::teams: [dba]
profile::postgresql::settings: {max_connections: 300, log_min_duration_statement: 500}
