variable "jobs" {
  type = map(object({ schedule = string, command = string, user = optional(string, "root") }))
  default = {
    heartbeat = { schedule = "* * * * *", command = "date +%F >/var/tmp/heartbeat" }
  }

  validation {
    condition     = alltrue([for job in var.jobs : !strcontains(job.command, "\n")])
    error_message = "A command must be one line."
  }
}

resource "package" "cron" {}

# All jobs share a file, so one that leaves the map leaves the host. Cron reads `%` as a newline.
resource "file" "jobs" {
  path       = "/etc/cron.d/strata"
  mode       = "0644"
  content    = join("", [for job in var.jobs : "${job.schedule} ${job.user} ${replace(job.command, "%", "\\%")}\n"])
  validate   = "crontab -n %"
  depends_on = [resource.package.cron]
}

resource "service" "cron" {
  enable     = true
  depends_on = [resource.package.cron]
}
