# Manages whether the firewall ufw is on, and its default policies.

variable "enabled" {
  description = "Whether the firewall is on."
  type        = bool
  default     = true
}

variable "incoming" {
  description = "The policy for incoming connections that no rule matches: `allow`, `deny` or `reject`."
  type        = string
  default     = "deny"

  validation {
    condition     = contains(["allow", "deny", "reject"], var.incoming)
    error_message = "A policy is `allow`, `deny` or `reject`."
  }
}

variable "outgoing" {
  description = "The same for outgoing connections."
  type        = string
  default     = "allow"

  validation {
    condition     = contains(["allow", "deny", "reject"], var.outgoing)
    error_message = "A policy is `allow`, `deny` or `reject`."
  }
}

resource "script" "ufw" {
  name  = "ufw"
  state = <<-STATE
    Status: ${var.enabled ? "active" : "inactive"}
    Incoming: ${var.incoming}
    Outgoing: ${var.outgoing}
  STATE

  # `ufw status` has no policies while the firewall is off.
  get = <<-SH
    set -e
    status=$(ufw status)
    echo "$status" | grep '^Status: '
    . /etc/default/ufw
    printf '%s\n' "Incoming: $DEFAULT_INPUT_POLICY" "Outgoing: $DEFAULT_OUTPUT_POLICY" |
      sed 's/ACCEPT/allow/; s/DROP/deny/; s/REJECT/reject/'
  SH

  set = <<-SH
    set -e
    read -r _ status
    read -r _ incoming
    read -r _ outgoing

    # A rule is saved as `### tuple ### ACTION PROTOCOL PORTS … DIRECTION`.
    allows_ssh() {
      ssh_ports=$(sshd -T 2>/dev/null | sed -n 's/^port //p')
      for port in $${ssh_ports:-22}; do
        awk -v port="$port" '
          $2 == "tuple" && $4 ~ /^(allow|limit)/ && $5 ~ /tcp|any/ && / in(_[^ ]+)?( comment=.*)?$/ {
            for (i = split($6, ranges, ","); i > 0; i--) {
              last = split(ranges[i], ends, ":")
              if ($6 == "any" || (ends[1] <= port && port <= ends[last])) found = 1
            }
          }
          END { exit !found }
        ' /etc/ufw/user.rules /etc/ufw/user6.rules && return
      done
    }
    if [ "$status" = active ] && [ "$incoming" != allow ] && command -v sshd >/dev/null && ! allows_ssh; then
      echo "no rule allows SSH; add a ufw_rule for it, and name that in depends_on" >&2
      exit 77
    fi

    if [ "$status" = inactive ]; then ufw disable; fi
    ufw default "$incoming" incoming
    ufw default "$outgoing" outgoing
    if [ "$status" = active ]; then ufw --force enable; fi
  SH
}

output "firewall" {
  description = "The firewall's status and policies."
  value       = resource.script.ufw
}
