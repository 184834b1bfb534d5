# Manages an extension in a PostgreSQL database.

variable "name" {
  description = "The name of the extension, such as `pg_trgm`."
  type        = string
}

variable "database" {
  description = "The database that gets the extension."
  type        = string

  validation {
    condition     = var.database != ""
    error_message = "The name of the database must not be empty."
  }
}

variable "schema" {
  description = "The schema for a new extension, unless the extension names its own."
  type        = string
  default     = "public"
}

locals {
  # psql quotes its variables for SQL: `:'name'` as a string, and `:"name"` as a name.
  psql = "psql -XAtq -v ON_ERROR_STOP=1 -v name=${shellquote(var.name)} -v schema=${shellquote(var.schema)}"
}

# It has no `remove`, because an extension can have tables with data.
resource "script" "extension" {
  name  = "postgresql extension ${var.name} in ${var.database}"
  user  = "postgres"
  state = "installed"

  # The search path keeps the functions of the database's owner out of a superuser's queries.
  environment = { PGDATABASE = var.database, PGOPTIONS = "-c search_path=pg_catalog" }

  get = <<-END
    set -e
    found=$(echo "select 1 from pg_database where datname = :'db'" | ${local.psql} -v db="$PGDATABASE" postgres)
    [ -n "$found" ] || exit 0
    echo "select 'installed' from pg_extension where extname = :'name'" | ${local.psql}
  END

  set = <<-END
    ${local.psql} <<'SQL'
      set search_path = :"schema";
      create extension if not exists :"name" cascade;
    SQL
  END
}

output "extension" {
  description = "The extension."
  value       = resource.script.extension
}
