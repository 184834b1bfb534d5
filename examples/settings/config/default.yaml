db:
  host: localhost
  port: 5432
  timeout: 5
workers: 2
features: [search, debug]
