variable "proxy" {
  type = object({
    bind    = object({ host = string, port = number })
    allow   = list(string)
    headers = map(string)
  })
  nullable = false
}

resource "file" "settings" {
  path    = "/etc/proxy.json"
  mode    = "0644"
  content = "${jsonencode(var.proxy)}\n"
}

output "port" {
  value = var.proxy.bind.port
}
