variable "app" {
  type = object({ port = number, workers = number, log_level = string })
}

variable "packages" {
  type = map(bool)
}

variable "db_password" {
  type      = string
  sensitive = true
}

locals {
  packages = [for name, enabled in var.packages : name if enabled]
}

# For Ansible.
resource "file" "config" {
  path    = "/etc/app/app.json"
  mode    = "0644"
  content = jsonencode(var.app)
}

resource "file" "password" {
  path    = "/etc/app/db-password"
  mode    = "0600"
  content = var.db_password
}

resource "file" "motd" {
  path   = "/etc/motd"
  mode   = "0644"
  source = asset("motd")
}

# For Terraform and Kubernetes.
output "app" {
  value = var.app
}

output "db_password" {
  value = var.db_password
}

# For cloud-init.
output "user_data" {
  value = "#cloud-config\n${yamlencode(local.cloud_config)}"
}

locals {
  cloud_config = {
    hostname = facts.host
    packages = local.packages
    write_files = [
      { path = resource.file.config.path, content = resource.file.config.content },
      { path = resource.file.motd.path, content = filebase64("motd"), encoding = "b64" },
    ]
  }
}
