db:
  host: db.staging.internal
