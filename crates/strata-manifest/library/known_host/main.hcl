# Manages the public key of an SSH server in a file of known hosts.

variable "host" {
  description = "The server's name or address."
  type        = string

  validation {
    condition     = can(regex("^[\\w.:-]+$", var.host))
    error_message = "A host is one name or address."
  }
}

variable "key" {
  description = "The server's public key, such as `ssh-ed25519 AAAA…`."
  type        = string

  validation {
    condition     = can(regex("^(ssh|ecdsa|sk)-[\\w.@-]+ AAAA[A-Za-z0-9+/]+=*( .*)?$", trimspace(var.key)))
    error_message = "A key is one line that starts with its type, as in `ssh-ed25519 AAAA…`."
  }
}

variable "port" {
  description = "The server's port."
  type        = number
  default     = 22

  validation {
    condition     = var.port >= 1 && var.port <= 65535
    error_message = "A port is between 1 and 65535."
  }
}

variable "path" {
  description = "The file of known hosts."
  type        = string
  default     = "/etc/ssh/ssh_known_hosts"
}

variable "ensure" {
  description = "Either `present` or `absent`."
  type        = string
  default     = "present"

  validation {
    condition     = contains(["present", "absent"], var.ensure)
    error_message = "`ensure` must be `present` or `absent`."
  }
}

locals {
  host = var.port == 22 ? var.host : "[${var.host}]:${var.port}"
  key  = trimspace(var.key)
  # A server has one key of each type.
  prefix = "${local.host} ${split(" ", local.key)[0]} "
}

resource "line" "key" {
  path   = var.path
  ensure = var.ensure
  line   = "${local.host} ${local.key}"
  match  = "^${regexreplace(local.prefix, "[.\\[\\]]", "\\$0")}"
  create = var.ensure == "present"
}

output "key" {
  description = "The line with the key."
  value       = resource.line.key
}
