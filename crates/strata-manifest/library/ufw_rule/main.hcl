# Manages a rule of the firewall ufw.

variable "action" {
  description = "One of `allow`, `limit`, `deny` and `reject`."
  type        = string
  default     = "allow"

  validation {
    condition     = contains(["allow", "limit", "deny", "reject"], var.action)
    error_message = "The action must be `allow`, `limit`, `deny` or `reject`."
  }
}

variable "port" {
  description = "The destination port, or null for all ports."
  type        = number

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
  description = "One of `tcp`, `udp` and `any`."
  type        = string
  default     = "tcp"

  validation {
    condition     = contains(["tcp", "udp", "any"], var.protocol)
    error_message = "The protocol must be `tcp`, `udp` or `any`."
  }
}

variable "from" {
  description = "The source address or network."
  type        = string
  default     = "any"

  validation {
    condition     = var.from == "any" || can(cidrhost(var.from, 0)) || can(cidrhost("${var.from}/32", 0))
    error_message = "The source must be an address, a network such as `10.0.0.0/8`, or `any`."
  }
}

variable "to" {
  description = "The destination address or network."
  type        = string
  default     = "any"

  validation {
    condition     = var.to == "any" || can(cidrhost(var.to, 0)) || can(cidrhost("${var.to}/32", 0))
    error_message = "The destination must be an address, a network such as `10.0.0.0/8`, or `any`."
  }
}

variable "direction" {
  description = "Either `in` or `out`."
  type        = string
  default     = "in"

  validation {
    condition     = contains(["in", "out"], var.direction)
    error_message = "The direction must be `in` or `out`."
  }
}

variable "interface" {
  description = "The network interface, or null for all."
  type        = string
  default     = null

  validation {
    condition     = var.interface == null || can(regex("^[\\w.+-]+$", var.interface))
    error_message = "This is not the name of an interface."
  }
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
  ports = var.port == null ? "any" : join(":", compact([tostring(var.port), tostring(var.last_port)]))

  # ufw saves a network by its first address, and a single address without a length.
  addresses = {
    for side, address in { from = var.from, to = var.to } : side => address == "any" ? "any" : regexreplace(
      cidrsubnet(strcontains(address, "/") ? address : "${address}/${strcontains(address, ":") ? 128 : 32}", 0, 0),
      "^([0-9.]+)/32$|/128$", "$1",
    )
  }

  rule = join(" ", compact([
    var.direction,
    var.interface == null ? "" : "on ${var.interface}",
    var.protocol == "any" ? "" : "proto ${var.protocol}",
    "from ${local.addresses.from} to ${local.addresses.to}",
    var.port == null ? "" : "port ${local.ports}",
  ]))

  # ufw cannot be asked about one rule, but it saves each as `### tuple ### ACTION FIELDS`.
  is_ipv6  = strcontains("${var.from}${var.to}", ":")
  anywhere = local.is_ipv6 ? "::/0" : "0.0.0.0/0"
  fields = join(" ", [
    var.protocol,
    local.ports,
    replace(local.addresses.to, "any", local.anywhere),
    "any",
    replace(local.addresses.from, "any", local.anywhere),
    join("_", compact([var.direction, var.interface])),
  ])
  get = <<-SH
    awk 'sub(/^### tuple ### /, "") && !/^route:/ && index($0 " ", $1 " " ENVIRON["FIELDS"] " ") == 1 {
      sub(/_log.*/, "", $1)
      print $1
    }' /etc/ufw/${local.is_ipv6 ? "user6" : "user"}.rules
  SH

  may_carry_ssh = var.ensure == "present" && var.direction == "in" && var.protocol != "udp" && contains(["allow", "limit"], var.action)
  protect_ssh   = !local.may_carry_ssh ? ":" : <<-SH
    ssh_ports=$(sshd -T 2>/dev/null | sed -n 's/^port //p')
    for port in $${ssh_ports:-22}; do
      if [ "$port" -ge "$FIRST" ] && [ "$port" -le "$LAST" ] && ufw status | grep -qx 'Status: active'; then
        echo 'SSH may need this rule; to remove it, declare it with ensure = "absent"' >&2
        exit 77
      fi
    done
  SH
}

resource "script" "rule" {
  name   = "ufw ${local.rule}"
  ensure = var.ensure
  state  = var.action
  environment = {
    RULE   = local.rule
    FIELDS = local.fields
    FIRST  = tostring(coalesce(var.port, 1))
    LAST   = tostring(coalesce(var.last_port, var.port, 65535))
  }

  get = local.get

  set = <<-SH
    action=$(cat)
    if [ "$action" = deny ] || [ "$action" = reject ]; then
      ${local.protect_ssh}
    fi
    ufw "$action" $RULE
  SH

  remove = <<-SH
    ${local.protect_ssh}
    action=$(${local.get}) && ufw delete "$action" $RULE
  SH
}

output "rule" {
  description = "The rule."
  value       = resource.script.rule
}
