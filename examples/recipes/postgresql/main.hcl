variable "name" {
  description = "That of both the role and its database."
  type        = string
  default     = "shop"
}

variable "password" {
  type      = string
  sensitive = true
}

locals {
  # psql quotes its variables for SQL: `:'name'` as a string, and `:"name"` as a name.
  psql = "psql --no-psqlrc --tuples-only --set ON_ERROR_STOP=1 --set name=${shellquote(var.name)}"
}

resource "package" "postgresql" {}

# The unit `postgresql` is active even if no server runs. Debian 13 has version 17.
resource "service" "postgresql" {
  name       = "postgresql@15-main"
  depends_on = [resource.package.postgresql]
}

resource "exec" "role" {
  provider   = "shell"
  user       = "postgres"
  command    = "createuser -- ${shellquote(var.name)}"
  unless     = "echo \"select 1 from pg_roles where rolname = :'name'\" | ${local.psql} | grep -q 1"
  depends_on = [resource.service.postgresql]
}

resource "exec" "database" {
  provider   = "shell"
  user       = "postgres"
  command    = "createdb --owner ${shellquote(var.name)} -- ${shellquote(var.name)}"
  unless     = "echo \"select 1 from pg_database where datname = :'name'\" | ${local.psql} | grep -q 1"
  depends_on = [resource.exec.role]
}

# The password is in no argument, and the server gets only its hash. The guard logs in with it.
resource "exec" "password" {
  provider    = "shell"
  user        = "postgres"
  environment = { PGPASSWORD = var.password }
  command     = <<-END
    printf '%s\n' "$PGPASSWORD" "$PGPASSWORD" | setsid --wait ${local.psql} --command '\password :"name"'
  END
  unless      = "${local.psql} --host 127.0.0.1 --username ${shellquote(var.name)} --no-password --command ''"
  depends_on  = [resource.exec.database]
}
