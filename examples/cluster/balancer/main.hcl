variable "backends" {
  description = "The address and the port of each web host, by its name."
  type        = map(string)

  validation {
    condition     = length(var.backends) > 0
    error_message = "The balancer needs a web host."
  }
}

resource "package" "haproxy" {}

resource "package" "socat" {}

resource "file" "config" {
  path       = "/etc/haproxy/haproxy.cfg"
  content    = templatefile("haproxy.cfg.tmpl", { address = facts.address, backends = var.backends })
  validate   = "haproxy -c -q -f %"
  depends_on = [resource.package.haproxy]
}

resource "service" "haproxy" {
  enable    = true
  refresh   = "reload"
  subscribe = [resource.file.config]
}

resource "file" "pool" {
  path       = "/usr/local/bin/pool"
  content    = file("pool")
  mode       = "0755"
  depends_on = [resource.service.haproxy, resource.package.socat]
}
