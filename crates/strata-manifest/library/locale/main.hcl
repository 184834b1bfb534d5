# Generates a locale on Debian or Ubuntu, and can make it the default.

variable "name" {
  description = "The locale with its character set, such as `de_DE.UTF-8`."
  type        = string

  validation {
    condition     = can(regex("^[a-z]+(_[A-Z]+)?\\.[A-Z][A-Z0-9-]*(@[a-z]+)?$", var.name))
    error_message = "Name a locale with its character set in capitals, as in `de_DE.UTF-8`."
  }
}

variable "default" {
  description = "Whether it is the host's `LANG`."
  type        = bool
  default     = false
}

locals {
  charset = regex("\\.([^@]+)", var.name)[0]
}

resource "script" "locale" {
  name  = "locale ${var.name}"
  state = "generated"
  environment = {
    LOCALE  = var.name
    CHARSET = local.charset
    SOURCE  = replace(var.name, ".${local.charset}", "")
    # The C library lists `de_DE.UTF-8` as `de_DE.utf8`.
    LISTED = replace(var.name, ".${local.charset}", ".${lower(replace(local.charset, "-", ""))}")
  }

  get = <<-SH
    set -e
    locales=$(locale -a)
    if echo "$locales" | grep -qxF "$LISTED"; then echo generated; fi
  SH

  set    = "localedef -i \"$SOURCE\" -f \"$CHARSET\" \"$LOCALE\""
  remove = "localedef --delete-from-archive \"$LISTED\""
}

# An upgrade of the package `locales` keeps only the locales in this file.
resource "line" "listed" {
  path       = "/etc/locale.gen"
  line       = "${var.name} ${local.charset}"
  depends_on = [resource.script.locale]
}

resource "line" "default" {
  path       = "/etc/default/locale"
  line       = "LANG=${var.name}"
  match      = "^LANG="
  create     = true
  depends_on = [resource.script.locale]

  control { if = var.default }
}

output "locale" {
  description = "The generated locale."
  value       = resource.script.locale
}
