# Manages the host's name, now and after a reboot.

variable "name" {
  description = "The name, such as `web1` or `web1.example.com`."
  type        = string

  validation {
    condition     = can(regex("^[A-Za-z0-9]([A-Za-z0-9.-]{0,62}[A-Za-z0-9])?$", var.name))
    error_message = "A host's name has up to 64 letters, digits, dots and hyphens, and starts and ends with a letter or digit."
  }
}

resource "file" "hostname" {
  path    = "/etc/hostname"
  content = "${var.name}\n"
}

resource "script" "hostname" {
  name       = "hostname"
  state      = var.name
  get        = "uname -n"
  set        = "hostname \"$(cat)\""
  depends_on = [resource.file.hostname]
}

output "hostname" {
  description = "The name in the running kernel."
  value       = resource.script.hostname
}
