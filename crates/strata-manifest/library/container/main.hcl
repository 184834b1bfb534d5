# Manages a Podman container as a systemd service.

variable "name" {
  description = "The name of the container, whose service is `container-NAME`."
  type        = string

  validation {
    condition     = can(regex("^[A-Za-z0-9][\\w.-]*$", var.name))
    error_message = "The name must start with a letter or digit, and may also have underscores, dots and hyphens."
  }
}

variable "image" {
  description = "The image with its registry, and with a digest or a tag that never moves."
  type        = string

  validation {
    condition     = can(regex("^[a-z0-9][\\w.:/@-]*$", var.image))
    error_message = "The image must be a name such as `docker.io/library/nginx:1.28.0`."
  }
}

variable "command" {
  description = "The command and its arguments, instead of those of the image."
  type        = list(string)
  default     = []
}

variable "environment" {
  description = "The environment variables of the container."
  type        = map(string)
  sensitive   = true
  default     = {}

  validation {
    condition     = alltrue([for name, value in var.environment : can(regex("^[\\w.-]+$", name)) && !can(regex("[\\r\\n]", value))])
    error_message = "Each name must be one word, and each value one line."
  }
}

variable "ports" {
  description = "The ports to publish, such as `127.0.0.1:8080:80`."
  type        = list(string)
  default     = []
}

variable "volumes" {
  description = "The volumes and directories to mount, such as `data:/var/lib/app`."
  type        = list(string)
  default     = []
}

variable "network" {
  description = "The network, such as `host`, or null for Podman's default."
  type        = string
  default     = null
}

variable "options" {
  description = "More arguments for `podman run`, such as `--memory=1g`."
  type        = list(string)
  default     = []
}

locals {
  arguments = concat(
    [for port in var.ports : "--publish=${port}"],
    [for volume in var.volumes : "--volume=${volume}"],
    [for network in compact([var.network]) : "--network=${network}"],
    var.options,
    [var.image],
    var.command,
  )

  # systemd reads JSON's strings, but expands `%` and `$` in them.
  quoted = [for word in local.arguments : regexreplace(jsonencode(word), "[%$]", "$0$0")]
}

# The old container serves during the download, and stays if that fails.
resource "script" "image" {
  name        = "image of container ${var.name}"
  state       = var.image
  environment = { IMAGE = var.image }
  get         = "if podman image exists \"$IMAGE\"; then echo \"$IMAGE\"; else [ $? = 1 ]; fi"
  set         = "podman pull --quiet \"$(cat)\""
}

resource "file" "environment" {
  path       = "/etc/containers/${var.name}.env"
  content    = join("", [for name, value in var.environment : "${name}=${value}\n"])
  mode       = "0600"
  depends_on = [resource.script.image]
}

# `podman run --rm` would delete the anonymous volumes too. Many programs exit with 143 when they are stopped.
resource "file" "unit" {
  path    = "/etc/systemd/system/container-${var.name}.service"
  mode    = "0644"
  content = <<-END
    [Unit]
    Description=Container ${var.name}
    Wants=network-online.target
    After=network-online.target

    [Service]
    Type=notify
    NotifyAccess=all
    Delegate=yes
    KillMode=mixed
    Restart=always
    SuccessExitStatus=143
    Environment=PODMAN_SYSTEMD_UNIT=%n
    ExecStart=/usr/bin/podman run --detach --replace --name ${var.name} --cgroups split --sdnotify conmon \
      --pull never --env-file ${resource.file.environment.path} \
      ${join(" ", local.quoted)}
    ExecStop=/usr/bin/podman stop --ignore ${var.name}
    ExecStopPost=/usr/bin/podman rm --force --ignore ${var.name}

    [Install]
    WantedBy=multi-user.target
  END
}

resource "service" "container" {
  name      = "container-${var.name}.service"
  enable    = true
  subscribe = [resource.file.unit, resource.file.environment]
}

output "service" {
  description = "The service that runs the container."
  value       = resource.service.container
}
