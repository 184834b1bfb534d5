# Manages the host's time zone.

variable "zone" {
  description = "A name from the time zone database, such as `Europe/Berlin`."
  type        = string

  validation {
    condition     = can(regex("^[\\w+-]+(/[\\w+-]+)*$", var.zone))
    error_message = "A zone is a name such as `Europe/Berlin` or `UTC`."
  }
}

resource "script" "timezone" {
  name  = "timezone"
  state = var.zone

  get = <<-SH
    set -e
    if [ -L /etc/localtime ]; then
      target=$(readlink /etc/localtime)
      echo "$${target#*/zoneinfo/}"
    fi
  SH

  set = <<-SH
    set -e
    zone=$(cat)
    [ -f "/usr/share/zoneinfo/$zone" ] || { echo "/usr/share/zoneinfo has no zone $zone" >&2; exit 1; }
    if [ -f /etc/timezone ]; then echo "$zone" >/etc/timezone; fi
    ln -sfn "/usr/share/zoneinfo/$zone" /etc/localtime
  SH
}

output "timezone" {
  description = "The time zone."
  value       = resource.script.timezone
}
