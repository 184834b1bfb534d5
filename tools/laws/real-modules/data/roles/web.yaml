classes: [role::web]
profile::accounts::teams: [developers]
