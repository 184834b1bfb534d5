# Sends the host's metrics to the collector.

variable "subject" { type = string }
variable "collector" { type = string }
variable "every" { type = number }
variable "probes" { type = list(string) }
variable "labels" { type = map(string) }
variable "key" { type = string }

resource "group" "exporter" {
  system = true
}

resource "user" "exporter" {
  group       = resource.group.exporter.name
  system      = true
  shell       = "/usr/sbin/nologin"
  create_home = false
}

resource "directory" "exporter" {
  path = "/etc/exporter"
}

# The key makes the whole content sensitive, so no plan shows it.
resource "file" "config" {
  path  = "${resource.directory.exporter.path}/exporter.json"
  group = resource.group.exporter.name
  mode  = "0640"
  content = jsonencode({
    subject   = var.subject
    collector = var.collector
    every     = var.every
    probes    = var.probes
    labels    = var.labels
    key       = var.key
  })
}

resource "file" "unit" {
  path    = "/etc/systemd/system/exporter.service"
  content = <<-EOT
    [Service]
    User=${resource.user.exporter.name}
    # A placeholder for your exporter.
    ExecStart=/bin/sleep infinity

    [Install]
    WantedBy=multi-user.target
  EOT
}

resource "service" "exporter" {
  enable    = true
  subscribe = [resource.file.config, resource.file.unit]
}

output "config_path" { value = resource.file.config.path }
output "login" { value = "exporter:${var.key}" }
