# Opens a port or a service in firewalld, now and permanently.

variable "service" {
  description = "A service that firewalld knows, such as `https`."
  type        = string
  default     = null

  validation {
    condition     = (var.service == null) != (var.port == null)
    error_message = "Set either `service` or `port`."
  }
}

variable "port" {
  description = "A port, instead of a service."
  type        = number
  default     = null

  validation {
    condition     = var.port == null ? true : var.port >= 1 && var.port <= 65535
    error_message = "A port is between 1 and 65535."
  }
}

variable "last_port" {
  description = "The end of a range that starts at `port`."
  type        = number
  default     = null

  validation {
    condition     = var.last_port == null || try(var.last_port > var.port && var.last_port <= 65535, false)
    error_message = "The last port must be above `port`, and at most 65535."
  }
}

variable "protocol" {
  description = "The protocol of the port: `tcp`, `udp`, `sctp` or `dccp`."
  type        = string
  default     = "tcp"

  validation {
    condition     = contains(["tcp", "udp", "sctp", "dccp"], var.protocol)
    error_message = "The protocol must be `tcp`, `udp`, `sctp` or `dccp`."
  }
}

variable "zone" {
  description = "The zone, or null for the host's default zone."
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
  kind  = var.service == null ? "port" : "service"
  value = var.service != null ? var.service : "${var.port}${var.last_port == null ? "" : "-${var.last_port}"}/${var.protocol}"

  functions = <<-SH
    set -e
    runtime() { firewall-cmd $${ZONE:+"--zone=$ZONE"} "--$1-$KIND=$VALUE"; }
    permanent() { firewall-cmd --permanent $${ZONE:+"--zone=$ZONE"} "--$1-$KIND=$VALUE"; }
  SH

  protect_ssh = var.ensure == "absent" ? ":" : <<-SH
    ranges=$VALUE
    if [ "$KIND" = service ]; then ranges=$(firewall-cmd --permanent --service="$VALUE" --get-ports); fi
    ssh_ports=$(sshd -T 2>/dev/null | sed -n 's/^port //p')
    for range in $(echo "$ranges" | tr ' ' '\n' | sed -n 's|/tcp$||p'); do
      for port in $${ssh_ports:-22}; do
        if [ "$port" -ge "$${range%-*}" ] && [ "$port" -le "$${range#*-}" ]; then
          echo 'SSH may need this; to close it, declare it with ensure = "absent"' >&2
          exit 77
        fi
      done
    done
  SH
}

resource "script" "opening" {
  name        = "firewalld ${local.kind} ${local.value}${var.zone == null ? "" : " in ${var.zone}"}"
  ensure      = var.ensure
  state       = "runtime\npermanent"
  environment = { KIND = local.kind, VALUE = local.value, ZONE = var.zone == null ? "" : var.zone }

  get = <<-SH
    ${local.functions}
    for scope in runtime permanent; do
      if reply=$($scope query); then echo $scope; else [ "$reply" = no ]; fi
    done
  SH

  set = <<-SH
    ${local.functions}
    state=$(cat)
    for scope in runtime permanent; do
      if echo "$state" | grep -qx $scope; then
        $scope add
      else
        ${local.protect_ssh}
        $scope remove
      fi
    done
  SH

  remove = <<-SH
    ${local.functions}
    ${local.protect_ssh}
    runtime remove
    permanent remove
  SH
}

output "opening" {
  description = "The open port or service."
  value       = resource.script.opening
}
