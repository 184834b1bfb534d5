variable "port" {
  type = number
}

variable "admins" {
  type      = list(string)
  sensitive = false
}

variable "size" {
  type = number
}

resource "file" "motd" {
  path    = "/etc/motd"
  content = templatefile("templates/motd.tmpl", { port = var.port, threads = facts.cores * 2 })
}

resource "file" "skel" {
  for_each = fileset("skel", "*")
  path     = "/etc/skel/${each.key}"
  source   = asset("skel/${each.key}")
}

module "store" {
  count   = facts.role == "store" ? 1 : 0
  source  = "store"
  size    = var.size
  licence = facts.licence
}

output "admins" {
  value = toset(var.admins)
}
