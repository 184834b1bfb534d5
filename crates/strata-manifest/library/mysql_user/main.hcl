# Manages a MariaDB account, its password and its grants.

variable "name" {
  description = "The name of the user."
  type        = string

  validation {
    condition     = can(regex("^[\\w.-]{1,80}$", var.name))
    error_message = "The name must have 1 to 80 letters, digits, underscores, dots or hyphens."
  }

  validation {
    condition     = var.name != "root" || var.host != "localhost"
    error_message = "This module connects as `root@localhost`, so it cannot manage that account."
  }
}

variable "host" {
  description = "The hosts from which the user connects, such as `10.0.%`."
  type        = string
  default     = "localhost"

  validation {
    condition     = can(regex("^[a-z0-9_.:%/-]+$", var.host))
    error_message = "The host must be a name in lower case, an address or a pattern."
  }
}

variable "password" {
  description = "The password in plain text, or null to admit only the system user of the same name."
  type        = string
  sensitive   = true
  default     = null

  validation {
    condition     = var.password != ""
    error_message = "The password must not be empty."
  }
}

variable "grants" {
  description = "All privileges of the account, by `DATABASE.TABLE`, `DATABASE.*` or `*.*`."
  type        = map(list(string))
  default     = {}

  validation {
    condition     = alltrue([for on in keys(var.grants) : can(regex("^(\\*\\.\\*|[\\w-]+\\.(\\*|[\\w-]+))$", on))])
    error_message = "Each key must have the form `DATABASE.TABLE`, `DATABASE.*` or `*.*`."
  }

  validation {
    condition     = alltrue([for name in flatten(values(var.grants)) : can(regex("^[A-Za-z_]+( [A-Za-z]+)*$", name))])
    error_message = "Each privilege must be a name such as `SELECT` or `LOCK TABLES`."
  }
}

locals {
  account = "`${var.name}`@`${var.host}`"

  # The general log would get the hash of the password.
  sql = "mariadb --batch --raw --skip-column-names --binary-mode --init-command='set sql_log_off = 1'"

  exit_if_absent = <<-END
    found=$(${local.sql} -e "select 1 from mysql.user where user = '${var.name}' and host = '${var.host}'")
    [ -n "$found" ] || exit 0
  END

  # The server gets only the hash.
  login = <<-END
    use Digest::SHA qw(sha1 sha1_hex);
    my $hash = uc sha1_hex(sha1($ENV{PASSWORD}));
    print length $ENV{PASSWORD} ? "IDENTIFIED BY PASSWORD \x27*$hash\x27" : "IDENTIFIED VIA unix_socket";
  END

  # In a grant on a whole database, `_` would match any character.
  targets = {
    for on in keys(var.grants) :
    on => regexreplace(endswith(on, ".*") ? replace(on, "_", "\\_") : on, "[^.*]+", "`$0`")
  }
  grants = flatten([
    for on, names in var.grants :
    [for name in names : "${upper(name) == "ALL" ? "ALL PRIVILEGES" : upper(name)} ON ${local.targets[on]}"]
  ])

  # Turns the output of `show grants` into a sorted line for each privilege and role.
  split       = <<-END
    my %lines = ("USAGE ON *.*" => 1);
    while (<>) {
      if (my ($names, $on) = /^GRANT (.+?) ON (.+?) TO `/) {
        $names .= ", GRANT OPTION" if / WITH GRANT OPTION/;
        $lines{"$_ ON $on"} = 1 for grep { $_ ne "USAGE" } split /, (?![^(]*\))/, $names;
      } elsif (/^GRANT (.+?) TO `/) {
        $lines{$1} = 1;
      }
    }
    print "$_\n" for sort keys %lines;
  END
  read_grants = <<-END
    shown=$(${local.sql} -e "show grants for $ACCOUNT")
    grants=$(printf '%s\n' "$shown" | perl -e ${shellquote(local.split)})
  END
}

# The state of another login is its `IDENTIFIED` clause, which an undo brings back.
resource "script" "user" {
  name        = "mysql user ${var.name}@${var.host}"
  state       = sensitive("as declared")
  environment = { ACCOUNT = local.account, PASSWORD = var.password == null ? "" : var.password }

  get = <<-END
    set -e
    ${local.exit_if_absent}
    declared=$(perl -e ${shellquote(local.login)})
    shown=$(${local.sql} -e "show create user $ACCOUNT")
    login=$(printf '%s\n' "$shown" | sed -En '1 { s/ (REQUIRE|WITH|PASSWORD EXPIRE|ACCOUNT LOCK).*//; s/.*` (IDENTIFIED)/\1/p }')
    case $login in
      "$declared") echo 'as declared' ;;
      '') echo "IDENTIFIED BY ''" ;;
      *) printf '%s\n' "$login" ;;
    esac
  END

  set = <<-END
    set -e
    login=$(cat)
    [ "$login" != 'as declared' ] || login=$(perl -e ${shellquote(local.login)})
    ${local.sql} <<SQL
      create user if not exists $ACCOUNT $login;
      alter user $ACCOUNT $login;
    SQL
  END

  remove = "${local.sql} -e \"drop user $ACCOUNT\""
}

# This is a script of its own, so that a plan can show the grants and still hide the hash.
resource "script" "grants" {
  name        = "mysql grants ${var.name}@${var.host}"
  state       = join("\n", sort(distinct(concat(["USAGE ON *.*"], local.grants))))
  environment = { ACCOUNT = local.account }
  depends_on  = [resource.script.user]

  get = <<-END
    set -e
    ${local.exit_if_absent}
    ${local.read_grants}
    printf '%s\n' "$grants"
  END

  # Grants have no transactions, so it revokes only those that go.
  set = <<-END
    set -e
    wanted=$(cat)
    ${local.read_grants}
    {
      printf '%s\n' "$grants" | grep -vxF "$wanted" | sed "s|.*|revoke & from $ACCOUNT;|"
      printf '%s\n' "$wanted" | grep -vxF "$grants" | sed "s|.*|grant & to $ACCOUNT;|"
    } | ${local.sql}
  END
}

output "user" {
  description = "The account, which changes when its password does."
  value       = resource.script.user
}

output "grants" {
  description = "The privileges of the account."
  value       = resource.script.grants
}
