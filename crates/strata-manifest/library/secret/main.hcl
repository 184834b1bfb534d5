# Generates a random secret into a file on the host, once.

variable "path" {
  description = "The file, in an existing directory."
  type        = string

  validation {
    condition     = startswith(var.path, "/")
    error_message = "The path must be absolute."
  }
}

variable "length" {
  description = "The number of letters and digits in a new secret."
  type        = number
  default     = 32

  validation {
    condition     = var.length >= 8 && var.length <= 4096
    error_message = "The length must be between 8 and 4096."
  }
}

variable "owner" {
  description = "The owner of the file."
  type        = string
  default     = "root"
}

variable "group" {
  description = "The group of the file."
  type        = string
  default     = "root"
}

variable "mode" {
  description = "The mode of the file."
  type        = string
  default     = "0600"
}

# It has no `remove`, so no undo deletes the secret.
resource "script" "secret" {
  name        = "secret ${var.path}"
  state       = "generated"
  cwd         = dirname(var.path)
  environment = { FILE = var.path, LENGTH = tostring(var.length) }

  get = "if [ -s \"$FILE\" ]; then echo generated; fi"
  set = <<-SH
    set -e
    new=$(mktemp "$FILE.XXXXXX")
    trap 'rm -f "$new"' EXIT
    tr -dc A-Za-z0-9 </dev/urandom | head -c "$LENGTH" >"$new"
    [ "$(wc -c <"$new")" -eq "$LENGTH" ]
    sync "$new"
    mv "$new" "$FILE"
  SH
}

resource "file" "permissions" {
  path       = var.path
  owner      = var.owner
  group      = var.group
  mode       = var.mode
  depends_on = [resource.script.secret]
}

output "secret" {
  description = "The secret, which changes when it is generated."
  value       = resource.script.secret
}
