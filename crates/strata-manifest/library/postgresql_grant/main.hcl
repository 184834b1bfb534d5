# Manages the privileges of a PostgreSQL role on a database, a schema, or all tables or sequences of a schema.

variable "role" {
  description = "The role that gets the privileges, or `public` for everyone."
  type        = string
}

variable "database" {
  description = "The database that has the objects."
  type        = string

  validation {
    condition     = var.database != ""
    error_message = "The name of the database must not be empty."
  }
}

variable "on" {
  description = "The objects: `database`, `schema`, `tables` or `sequences`."
  type        = string
  default     = "database"

  validation {
    condition     = contains(["database", "schema", "tables", "sequences"], var.on)
    error_message = "The objects must be `database`, `schema`, `tables` or `sequences`."
  }
}

variable "schema" {
  description = "The schema, unless the privileges are on the database."
  type        = string
  default     = "public"
}

variable "privileges" {
  description = "All privileges that the role has on the objects, such as `SELECT`, or `ALL`."
  type        = list(string)

  validation {
    condition     = alltrue([for privilege in var.privileges : can(regex("^[A-Za-z]+$", privilege))])
    error_message = "Each privilege must be one word, such as `SELECT`."
  }
}

locals {
  # psql quotes its variables for SQL: `:'role'` is a string.
  psql = "psql -XAtq -v ON_ERROR_STOP=1 -v role=${shellquote(var.role)} -v schema=${shellquote(var.schema)}"

  all = {
    database  = ["CONNECT", "CREATE", "TEMPORARY"]
    schema    = ["CREATE", "USAGE"]
    tables    = ["DELETE", "INSERT", "REFERENCES", "SELECT", "TRIGGER", "TRUNCATE", "UPDATE"]
    sequences = ["SELECT", "UPDATE", "USAGE"]
  }
  aliases    = { ALL = local.all[var.on], TEMP = ["TEMPORARY"] }
  privileges = sort(distinct(flatten([for name in var.privileges : try(local.aliases[upper(name)], [upper(name)])])))

  # Each query lists objects: the words before `grant`, the words after `on`, and the present privileges.
  database = <<-END
    select '', format('database %I', datname), coalesce(datacl, acldefault('d', datdba))
    from pg_database where datname = current_database()
  END
  schema   = <<-END
    select '', format('schema %I', nspname), coalesce(nspacl, acldefault('n', nspowner))
    from pg_namespace where nspname = :'schema'
  END
  # The last row stands for those that the owner of the database creates later.
  relations = <<-END
    select '', format('table %I.%I', nspname, relname), relacl
    from pg_class join pg_namespace n on n.oid = relnamespace
    where nspname = :'schema' and relkind in (${var.on == "tables" ? "'r', 'p', 'v', 'm', 'f'" : "'S'"})
    union all
    select format('alter default privileges for role %s in schema %I', datdba::regrole, nspname), '${var.on}', defaclacl
    from pg_database cross join pg_namespace n left join pg_default_acl
      on (defaclrole, defaclnamespace, defaclobjtype) = (datdba, n.oid, '${var.on == "tables" ? "r" : "S"}')
    where datname = current_database() and nspname = :'schema'
  END
  query     = lookup({ database = local.database, schema = local.schema }, var.on, local.relations)
  objects   = "with objects (prefix, target, acl) as (${local.query})"
}

# The state has a line for each privilege. If only some objects have it, it has a line for each of those:
# `SELECT on table public.orders`. A `*` after a privilege is the grant option.
resource "script" "grant" {
  name  = "postgresql grant to ${var.role} on ${var.on} ${var.database}${var.on == "database" ? "" : ".${var.schema}"}"
  user  = "postgres"
  state = length(local.privileges) == 0 ? "none" : join("\n", local.privileges)

  # The search path keeps the functions of the database's owner out of a superuser's queries.
  environment = { PGDATABASE = var.database, PGOPTIONS = "-c search_path=pg_catalog" }

  get = <<-END
    set -e
    found=$(echo "select 1 from pg_database where datname = :'db'" | ${local.psql} -v db="$PGDATABASE" postgres)
    [ -n "$found" ] || exit 0
    ${local.psql} <<'SQL'
      ${local.objects},
      held as (
        select distinct privilege_type || case when is_grantable then '*' else '' end as privilege, target
        from objects, aclexplode(acl) left join pg_roles on oid = grantee
        where coalesce(rolname, 'public') = :'role'),
      everywhere as (select privilege from held group by 1 having count(*) = (select count(*) from objects)),
      lines (line) as (
        table everywhere union
        select privilege || ' on ' || target from held where privilege not in (table everywhere))
      select coalesce(string_agg(line, E'\n' order by line collate "C"), 'none') from lines;
    SQL
  END

  set = <<-END
    ${local.psql} -v state="$(cat)" <<'SQL'
      begin;
      ${local.objects}
      select format('%s revoke all on %s from %I', prefix, target, :'role') from objects \gexec
      ${local.objects}
      select format('%s grant %s on %s to %I %s', prefix, rtrim(privilege, '*'), target, :'role',
        case when privilege like '%*' then 'with grant option' end)
      from objects, unnest(string_to_array(:'state', E'\n')) line, substring(line from '^[A-Z]+\*?') privilege
      where line in (privilege, privilege || ' on ' || target) \gexec
      commit;
    SQL
  END
}

output "grant" {
  description = "The privileges."
  value       = resource.script.grant
}
