# Generates a private key on the host, and keeps a self-signed certificate for it valid.

variable "path" {
  description = "The certificate's file, in an existing directory."
  type        = string

  validation {
    condition     = startswith(var.path, "/")
    error_message = "The path must be absolute."
  }
}

variable "key_path" {
  description = "The key's file, in an existing directory."
  type        = string

  validation {
    condition     = startswith(var.key_path, "/") && var.key_path != var.path
    error_message = "The key needs an absolute path of its own."
  }
}

variable "names" {
  description = "The domain names and IPv4 addresses for which the certificate is valid."
  type        = list(string)

  validation {
    condition     = length(var.names) > 0 && alltrue([for name in var.names : can(regex("^(\\*\\.)?[\\w.-]+$", name))])
    error_message = "List at least one name, and only domain names and IPv4 addresses."
  }
}

variable "days" {
  description = "The lifetime of a new certificate, in days."
  type        = number
  default     = 365

  validation {
    condition     = var.days > 30
    error_message = "A certificate is renewed in its last 30 days, so it must last longer."
  }
}

variable "key_owner" {
  description = "The owner of the key."
  type        = string
  default     = "root"
}

variable "key_group" {
  description = "The group of the key."
  type        = string
  default     = "root"
}

variable "key_mode" {
  description = "The mode of the key."
  type        = string
  default     = "0600"
}

# Neither script has `remove`, so no undo deletes a file.
resource "script" "key" {
  name        = "key ${var.key_path}"
  state       = "generated"
  cwd         = dirname(var.key_path)
  environment = { KEY = var.key_path }

  get = "if [ -s \"$KEY\" ]; then echo generated; fi"
  set = <<-SH
    set -e
    new=$(mktemp "$KEY.XXXXXX")
    trap 'rm -f "$new"' EXIT
    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$new"
    sync "$new"
    mv "$new" "$KEY"
  SH
}

resource "file" "key" {
  path       = var.key_path
  owner      = var.key_owner
  group      = var.key_group
  mode       = var.key_mode
  depends_on = [resource.script.key]
}

resource "script" "certificate" {
  name        = "certificate ${var.path}"
  state       = join("\n", [for name in var.names : can(regex("^[0-9.]+$", name)) ? "IP:${name}" : "DNS:${name}"])
  cwd         = dirname(var.path)
  environment = { FILE = var.path, KEY = var.key_path, DAYS = tostring(var.days) }
  depends_on  = [resource.script.key]

  # A certificate counts as absent if it is for another key, or expires within 30 days.
  get = <<-SH
    set -e
    [ -s "$FILE" ] || exit 0
    certified=$(openssl x509 -in "$FILE" -noout -pubkey)
    public=$(openssl pkey -in "$KEY" -passin pass: -pubout)
    [ "$certified" = "$public" ] || exit 0
    openssl x509 -in "$FILE" -noout -checkend $((30 * 86400)) >/dev/null || exit 0
    names=$(openssl x509 -in "$FILE" -noout -ext subjectAltName)
    echo "$names" | sed '1d; s/IP Address/IP/g; s/ //g' | tr , '\n'
  SH

  set = <<-SH
    set -e
    names=$(paste -s -d , -)
    field() { openssl x509 -in "$FILE" -noout "$1"; }
    if [ -s "$FILE" ] && [ "$(field -issuer_hash)" != "$(field -subject_hash)" ]; then
      echo "$FILE is not self-signed; remove it to get a new one" >&2
      exit 1
    fi
    common_name=$(echo "$${names#*:}" | cut -d , -f 1 | cut -c -64)
    new=$(mktemp "$FILE.XXXXXX")
    trap 'rm -f "$new"' EXIT
    openssl req -x509 -key "$KEY" -days "$DAYS" -subj "/CN=$common_name" -out "$new" \
      -addext "subjectAltName=$names" -addext basicConstraints=critical,CA:FALSE
    chmod 644 "$new"
    mv "$new" "$FILE"
  SH
}

output "certificate" {
  description = "The certificate, which changes when it is issued or renewed."
  value       = resource.script.certificate
}
