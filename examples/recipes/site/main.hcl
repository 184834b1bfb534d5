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

# For `strata apply` and Ansible.
resource "directory" "app" {
  path = "/etc/app"
}

resource "file" "config" {
  path    = "${resource.directory.app.path}/app.json"
  mode    = "0644"
  content = jsonencode(var.app)
}

resource "file" "password" {
  path    = "${resource.directory.app.path}/db-password"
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
