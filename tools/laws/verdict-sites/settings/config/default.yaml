db: &db
  host: localhost
  port: 5432
replica:
  <<: *db
  port: 5433
debug: true
