variable "requirements" {
  description = "As in `requirements.txt`. Pin each version, because only a new text installs anything."
  type        = string
  default     = "gunicorn==23.0.0\n"
}

resource "package" "python3-venv" {}

resource "directory" "app" {
  path = "/opt/app"
}

resource "file" "requirements" {
  path    = "/opt/app/requirements.txt"
  content = var.requirements
}

resource "exec" "virtualenv" {
  command    = "python3 -m venv /opt/app/venv"
  creates    = "/opt/app/venv/bin/pip"
  depends_on = [resource.package.python3-venv, resource.directory.app]
}

# If pip fails, the refresh stays owed, so the next run tries again. Let the application's service subscribe to this.
resource "exec" "install" {
  command     = "/opt/app/venv/bin/pip install --no-input --requirement ${resource.file.requirements.path}"
  refreshonly = true
  subscribe   = [resource.file.requirements, resource.exec.virtualenv]
}
