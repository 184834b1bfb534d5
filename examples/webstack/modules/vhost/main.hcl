# One shop: its configuration and its maintenance page.

variable "name" { type = string }

variable "shop" {
  type = object({
    domain   = string
    root     = string
    aliases  = list(string)
    moved_to = optional(string)
    open     = bool
  })
}

variable "scheme" { type = string }
variable "port" { type = number }

# Passing the resource rather than its path creates a dependency.
variable "directory" { type = resource("directory") }

locals {
  domains = concat([var.shop.domain], var.shop.aliases)
  answer  = var.shop.moved_to == null ? "file_server" : "redir ${var.shop.moved_to}"
}

resource "directory" "root" {
  path = var.shop.root
}

resource "file" "vhost" {
  path    = "${var.directory.path}/${var.name}.caddy"
  content = <<-EOT
    ${join(", ", formatlist("%s://%s:%d", var.scheme, local.domains, var.port))} {
      import gateway
      root * ${resource.directory.root.path}
      ${local.answer}
    }
  EOT
}

resource "file" "back_soon" {
  path   = "${resource.directory.root.path}/back-soon.html"
  source = asset("pages/back-soon.html")
}

# The caller subscribes to this.
output "config" { value = resource.file.vhost }
