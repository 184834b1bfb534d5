variable "image" {
  description = "With a tag that never moves, or a digest. Only a new value brings a new image."
  type        = string
  default     = "docker.io/library/nginx:1.27.3"
}

variable "environment" {
  type      = map(string)
  sensitive = true
  default   = {}
}

resource "package" "podman" {}

# The old container serves during the download.
resource "exec" "pull" {
  command    = "podman pull --quiet ${shellquote(var.image)}"
  unless     = "podman image exists ${shellquote(var.image)}"
  depends_on = [resource.package.podman]
}

resource "file" "environment" {
  path    = "/etc/app-container.env"
  content = join("", [for name, value in var.environment : "${name}=${value}\n"])
  mode    = "0600"
}

resource "file" "unit" {
  path       = "/etc/systemd/system/app-container.service"
  content    = <<-END
    [Service]
    Type=notify
    NotifyAccess=all
    Delegate=yes
    KillMode=mixed
    ExecStart=/usr/bin/podman run --detach --rm --replace --name app --cgroups split --sdnotify conmon \
      --pull never --network host --env-file ${resource.file.environment.path} ${var.image}
    ExecStop=/usr/bin/podman stop --ignore app
    Restart=on-failure

    [Install]
    WantedBy=multi-user.target
  END
  depends_on = [resource.exec.pull]
}

resource "service" "app-container" {
  enable    = true
  subscribe = [resource.file.unit, resource.file.environment]
}
