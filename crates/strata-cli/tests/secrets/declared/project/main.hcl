variable "flagged" {
  type      = string
  sensitive = true
}
variable "encrypted" { type = string }
variable "url" { type = string }
variable "pem" { type = string }
variable "room" { type = string }

locals {
  contents = {
    flagged   = upper(var.flagged)
    encrypted = upper(var.encrypted)
    url       = upper(var.url)
    pem       = upper(var.pem)
    file      = upper(file("keys/tls.key"))
    template  = templatefile("login.tftpl", { room = var.room, url = var.url })
    literal   = "amqp://app:Secret1literal@mq"
    room      = var.room
  }
}

resource "file" "all" {
  for_each = facts.role == "web" ? toset(keys(local.contents)) : toset([])
  path     = "/srv/${each.key}"
  content  = local.contents[each.key]
  mode     = "0600"
}

resource "file" "asset" {
  path   = "/srv/asset"
  source = asset("keys/tls.key")
}

resource "directory" "assets" {
  path   = "/srv/assets"
  source = assets("keys")
}

resource "file" "edited" {
  path = "/srv/edited"
  mode = "0600"
}

resource "line" "edit" {
  path   = "/srv/edited"
  line   = "url = ${var.url}"
  create = true
}

output "url" { value = upper(var.url) }
