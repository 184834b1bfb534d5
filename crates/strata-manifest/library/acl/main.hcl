# Manages the entry of one user or group in the access control list of a path.

variable "path" {
  description = "The file or directory, which must exist."
  type        = string

  validation {
    condition     = startswith(var.path, "/")
    error_message = "The path must be absolute."
  }
}

variable "user" {
  description = "The name of the user who gets the permissions."
  type        = string
  default     = null

  validation {
    condition     = (var.user == null) != (var.group == null)
    error_message = "Set either `user` or `group`."
  }

  validation {
    condition     = var.user == null || can(regex("^[A-Za-z_][\\w.@$-]*$", var.user))
    error_message = "A user must be a name, and not an id."
  }
}

variable "group" {
  description = "The name of a group, instead of a user."
  type        = string
  default     = null

  validation {
    condition     = var.group == null || can(regex("^[A-Za-z_][\\w.@$-]*$", var.group))
    error_message = "A group must be a name, and not an id."
  }
}

variable "permissions" {
  description = "The permissions as `ls` shows them, such as `r-x`."
  type        = string
  default     = null

  validation {
    condition     = var.ensure == "absent" || can(regex("^[r-][w-][x-]$", var.permissions))
    error_message = "Set `permissions` to three characters, such as `rwx` or `r--`."
  }
}

variable "default" {
  description = "Whether the entry is for new files in the directory, instead of the directory itself."
  type        = bool
  default     = false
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
  entry = "${var.default ? "default:" : ""}${var.user != null ? "user:${var.user}" : "group:${var.group}"}"
}

resource "script" "entry" {
  name        = "acl ${local.entry} on ${var.path}"
  ensure      = var.ensure
  state       = var.permissions
  file        = var.path
  environment = { FILE = var.path, ENTRY = local.entry }

  get = <<-SH
    set -e
    entries=$(getfacl --absolute-names --omit-header --no-effective "$FILE")
    echo "$entries" | awk -F : 'index($0, ENVIRON["ENTRY"] ":") == 1 { print $NF }'
  SH

  set    = "setfacl --modify \"$ENTRY:$(cat)\" \"$FILE\""
  remove = "setfacl --remove \"$ENTRY\" \"$FILE\""
}

output "entry" {
  description = "The entry."
  value       = resource.script.entry
}
