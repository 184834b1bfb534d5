resource "directory" "migrations" {
  path = "/opt/migrations"
}

resource "file" "migration" {
  for_each = fileset("migrations", "*.sql")
  path     = "/opt/migrations/${each.key}"
  content  = file("migrations/${each.key}")
}

# It stands for a command such as `manage.py migrate`. Like that, it skips what is done, so it can be repeated.
resource "file" "migrate" {
  path    = "/usr/local/bin/migrate"
  mode    = "0755"
  content = <<-END
    #!/bin/sh -e
    sql() { psql shop --no-psqlrc --quiet --tuples-only --set ON_ERROR_STOP=1 "$@"; }
    sql --command 'create table if not exists migrations (name text primary key)'
    for file in /opt/migrations/*.sql; do
      sql --command 'table migrations' | grep -qF "$file" ||
        sql --single-transaction --file "$file" --command "insert into migrations values ('$file')"
    done
  END
}
