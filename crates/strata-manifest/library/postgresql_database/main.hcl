# Manages a PostgreSQL database and its owner.

variable "name" {
  description = "The name of the database."
  type        = string

  validation {
    condition     = can(regex("^.{1,63}$", var.name))
    error_message = "The name must be one line of 1 to 63 characters."
  }
}

variable "owner" {
  description = "The role that owns the database."
  type        = string
  default     = "postgres"
}

variable "encoding" {
  description = "The encoding of a new database."
  type        = string
  default     = "UTF8"
}

variable "locale" {
  description = "The locale of a new database, or null for that of the server."
  type        = string
  default     = null
}

locals {
  # psql quotes its variables for SQL: `:'name'` as a string, and `:"name"` as a name.
  psql = "psql -XAtq -v ON_ERROR_STOP=1 -v name=${shellquote(var.name)}"
}

# It has no `remove`, so that no undo drops a database.
resource "script" "database" {
  name        = "postgresql database ${var.name}"
  user        = "postgres"
  state       = "owner ${var.owner}"
  environment = { ENCODING = var.encoding, LOCALE = var.locale == null ? "" : var.locale }

  get = <<-END
    ${local.psql} <<'SQL'
      select 'owner ' || pg_get_userbyid(datdba) from pg_database where datname = :'name';
    SQL
  END

  set = <<-END
    ${local.psql} -v owner="$(sed 's/^owner //')" -v encoding="$ENCODING" -v locale="$LOCALE" <<'SQL'
      select format('create database %I owner %I template template0 encoding %L %s',
          :'name', :'owner', :'encoding', 'locale ' || quote_literal(nullif(:'locale', '')))
        where not exists (select from pg_database where datname = :'name') \gexec
      alter database :"name" owner to :"owner";
    SQL
  END
}

output "database" {
  description = "The database."
  value       = resource.script.database
}
