profile::accounts::teams: [developers, dba]
profile::ssh::public: true
profile::ssh::options:
  Port: [22, 2222]
  MaxAuthTries: 3
  LogLevel: VERBOSE
