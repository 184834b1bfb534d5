# Manages a MariaDB database and its character set.

variable "name" {
  description = "The name of the database."
  type        = string

  validation {
    condition     = can(regex("^[\\w-]{1,64}$", var.name))
    error_message = "The name must have 1 to 64 letters, digits, underscores or hyphens."
  }
}

variable "charset" {
  description = "The character set of new tables."
  type        = string
  default     = "utf8mb4"

  validation {
    condition     = can(regex("^[a-z0-9]+$", var.charset)) && var.charset != "utf8"
    error_message = "The character set must be a name in lower case; for `utf8`, write `utf8mb4` or `utf8mb3`."
  }
}

variable "collation" {
  description = "The collation of new tables, or null to accept any of the character set."
  type        = string
  default     = null

  validation {
    condition     = var.collation == null ? true : can(regex("^[a-z0-9_]+$", var.collation))
    error_message = "The collation must be a name in lower case, such as `utf8mb4_bin`."
  }
}

locals {
  sql = "mariadb --batch --skip-column-names"
}

# It has no `remove`, so that no undo drops a database.
resource "script" "database" {
  name        = "mysql database ${var.name}"
  state       = "character set ${var.charset}${var.collation == null ? "" : " collate ${var.collation}"}"
  environment = { NAME = var.name, CHARSET = var.charset, COLLATION = var.collation == null ? "" : var.collation }

  # It prints the collation of any other character set, so that an undo can restore both.
  get = <<-END
    ${local.sql} <<SQL
      select concat('character set ', default_character_set_name,
        if(default_character_set_name = '$CHARSET' and '$COLLATION' = '', '', concat(' collate ', default_collation_name)))
      from information_schema.schemata where schema_name = '$NAME';
    SQL
  END

  set = <<-END
    options=$(cat)
    ${local.sql} <<SQL
      create database if not exists \`$NAME\` $options;
      alter database \`$NAME\` $options;
    SQL
  END
}

output "database" {
  description = "The database."
  value       = resource.script.database
}
