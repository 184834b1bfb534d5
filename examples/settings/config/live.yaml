db:
  host: db.internal
  timeout: 30
workers: 16
features: [search]
