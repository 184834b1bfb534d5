# Manages a cron job, as a file in /etc/cron.d.

variable "name" {
  description = "The name of the job's file."
  type        = string

  validation {
    condition     = can(regex("^[A-Za-z0-9_-]+$", var.name))
    error_message = "Cron ignores a file unless its name has only letters, digits, `_` and `-`."
  }
}

variable "schedule" {
  description = "Five fields such as `30 2 * * mon-fri`, or a word such as `@daily`."
  type        = string

  validation {
    condition = can(regex("^@(reboot|hourly|daily|midnight|weekly|monthly|yearly|annually)$", var.schedule)) || can(regex(
      format("^%s$", join(" +", [
        # Each field is a list of `*`, values and ranges, with optional steps.
        for value in [
          "[0-5]?[0-9]",
          "[01]?[0-9]|2[0-3]",
          "0?[1-9]|[12][0-9]|3[01]",
          "0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec",
          "[0-7]|sun|mon|tue|wed|thu|fri|sat",
        ] : format("%[1]s(,%[1]s)*", "((${value})|(\\*|(${value})-(${value}))(/[1-9][0-9]*)?)")
      ])),
      lower(var.schedule),
    ))
    error_message = "A schedule is a minute, hour, day, month and weekday, or a word such as `@daily`."
  }
}

variable "command" {
  description = "A line for the shell."
  type        = string

  validation {
    condition     = can(regex("^[^\\r\\n]+$", var.command))
    error_message = "A command must be one line."
  }
}

variable "user" {
  description = "The user who runs the command."
  type        = string
  default     = "root"

  validation {
    condition     = can(regex("^\\S+$", var.user))
    error_message = "A user's name must be one word."
  }
}

variable "environment" {
  description = "Variables for the job, such as `PATH` and `MAILTO`."
  type        = map(string)
  default     = {}

  validation {
    condition     = alltrue([for name, value in var.environment : can(regex("^[A-Za-z_]\\w*$", name)) && !can(regex("[\"\\r\\n]", value))])
    error_message = "A name has only letters, digits and `_`, and a value has no newline or double quote."
  }
}

variable "mode" {
  description = "The mode of the job's file, which is always 0600 for a declared secret."
  type        = string
  default     = null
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
  # Cron reads a `%` without a backslash as a newline.
  command   = regexreplace(var.command, "\\\\?%", "\\%")
  variables = join("", [for name, value in var.environment : "${name}=\"${value}\"\n"])
  content   = "${local.variables}${var.schedule} ${var.user} ${local.command}\n"
}

resource "file" "job" {
  path    = "/etc/cron.d/${var.name}"
  ensure  = var.ensure
  content = var.ensure == "present" ? local.content : null
  mode    = var.ensure == "present" ? (issensitive(local.content) ? "0600" : var.mode) : null
}

output "job" {
  description = "The job's file."
  value       = resource.file.job
}
