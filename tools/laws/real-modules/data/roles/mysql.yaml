classes: [role::mysql]
profile::accounts::teams: [dba]
