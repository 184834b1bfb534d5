# Manages a PostgreSQL role, its attributes and its password.

variable "name" {
  description = "The name of the role."
  type        = string

  validation {
    condition     = can(regex("^.{1,63}$", var.name))
    error_message = "The name must be one line of 1 to 63 characters."
  }

  validation {
    condition     = var.name != "postgres" || (var.superuser && var.login)
    error_message = "The role `postgres` needs `superuser` and `login`, because this module connects with it."
  }
}

variable "password" {
  description = "The password in plain text, or null to leave it as it is."
  type        = string
  sensitive   = true
  default     = null

  validation {
    condition     = var.password == null ? true : can(regex("^[^\\r\\n]+$", var.password))
    error_message = "The password must be one line, and not empty."
  }
}

variable "login" {
  description = "Whether the role can log in."
  type        = bool
  default     = true
}

variable "superuser" {
  description = "Whether the role passes all permission checks."
  type        = bool
  default     = false
}

variable "createdb" {
  description = "Whether the role can create databases."
  type        = bool
  default     = false
}

variable "createrole" {
  description = "Whether the role can create and change other roles."
  type        = bool
  default     = false
}

variable "replication" {
  description = "Whether the role can connect for replication."
  type        = bool
  default     = false
}

variable "bypassrls" {
  description = "Whether the role ignores row-level security."
  type        = bool
  default     = false
}

variable "connection_limit" {
  description = "How many connections the role can have at once, or -1 for no limit."
  type        = number
  default     = -1

  validation {
    condition     = var.connection_limit >= -1
    error_message = "The limit must be -1 or more."
  }
}

locals {
  # psql quotes its variables for SQL: `:'name'` as a string, and `:"name"` as a name.
  psql = "psql -XAtq -v ON_ERROR_STOP=1 -v name=${shellquote(var.name)}"

  # A role that owns something cannot be dropped. With this comment and without login, it counts as absent.
  retired = "'retired by Strata'"

  # Prints HASH, unless it is the SCRAM hash (RFC 5802) of PASSWORD. A trial login would depend on pg_hba.conf.
  compare = <<-END
    use Digest::SHA qw(sha256 hmac_sha256);
    use MIME::Base64;
    my ($rounds, $salt, $key) = $ENV{HASH} =~ /^SCRAM-SHA-256\$(\d{1,6}):(.+)\$(.+):/;
    my $block = decode_base64($salt) . pack("N", 1);
    my $salted = "";
    for (1 .. $rounds) {
      $block = hmac_sha256($block, $ENV{PASSWORD});
      $salted ^= $block;
    }
    print sha256(hmac_sha256("Client Key", $salted)) eq decode_base64($key) ? "as declared" : $ENV{HASH};
  END
}

resource "script" "role" {
  name = "postgresql role ${var.name}"
  user = "postgres"

  state = <<-END
    ${var.login ? "login" : "nologin"}
    ${var.superuser ? "superuser" : "nosuperuser"}
    ${var.createdb ? "createdb" : "nocreatedb"}
    ${var.createrole ? "createrole" : "nocreaterole"}
    ${var.replication ? "replication" : "noreplication"}
    ${var.bypassrls ? "bypassrls" : "nobypassrls"}
    connection limit ${var.connection_limit}
  END

  get = <<-END
    ${local.psql} <<'SQL'
      select concat_ws(E'\n',
        case when rolcanlogin then 'login' else 'nologin' end,
        case when rolsuper then 'superuser' else 'nosuperuser' end,
        case when rolcreatedb then 'createdb' else 'nocreatedb' end,
        case when rolcreaterole then 'createrole' else 'nocreaterole' end,
        case when rolreplication then 'replication' else 'noreplication' end,
        case when rolbypassrls then 'bypassrls' else 'nobypassrls' end,
        'connection limit ' || rolconnlimit)
      from pg_roles where rolname = :'name'
        and (rolcanlogin or shobj_description(oid, 'pg_authid') is distinct from ${local.retired});
    SQL
  END

  set = <<-END
    ${local.psql} -v attributes="$(cat)" <<'SQL'
      begin;
      select format('create role %I', :'name') where not exists (select from pg_roles where rolname = :'name') \gexec
      select format('comment on role %I is null', rolname) from pg_roles
        where rolname = :'name' and shobj_description(oid, 'pg_authid') = ${local.retired} \gexec
      alter role :"name" :attributes;
      commit;
    SQL
  END

  remove = <<-END
    ${local.psql} <<'SQL'
      begin;
      alter role :"name" nologin nosuperuser nocreatedb nocreaterole noreplication nobypassrls password null;
      comment on role :"name" is ${local.retired};
      select format('drop role %I', rolname) from pg_roles
        where rolname = :'name' and oid not in (select refobjid from pg_shdepend) \gexec
      commit;
    SQL
  END
}

# This is a script of its own, so that a plan can show the attributes and still hide the hash.
resource "script" "password" {
  name       = "postgresql password ${var.name}"
  user       = "postgres"
  state      = sensitive("as declared")
  depends_on = [resource.script.role]

  environment = {
    PASSWORD  = var.password
    PGOPTIONS = "-c password_encryption=scram-sha-256 -c log_statement=none -c log_min_duration_statement=-1 -c log_min_error_statement=panic"
  }

  get = <<-END
    set -e
    HASH=$(echo "select coalesce(rolpassword, 'none') from pg_authid where rolname = :'name'" | ${local.psql})
    export HASH
    perl -e ${shellquote(local.compare)}
  END

  # `\password` sends only a hash. Without a terminal, it reads standard input. An undo brings the old hash.
  set = <<-END
    export HASH="$(cat)"
    case $HASH in
      'as declared') printf '%s\n' "$PASSWORD" "$PASSWORD" | setsid --wait ${local.psql} -c '\password :"name"' ;;
      none) echo 'alter role :"name" password null' | ${local.psql} ;;
      *) printf '%s\n' '\set hash `printenv HASH`' "alter role :\"name\" password :'hash'" | ${local.psql} ;;
    esac
  END

  control { if = nonsensitive(var.password != null) }
}

output "role" {
  description = "The role, without its password."
  value       = resource.script.role
}

output "password" {
  description = "The resource that sets the password, if there is one."
  value       = try(resource.script.password, null)
}
