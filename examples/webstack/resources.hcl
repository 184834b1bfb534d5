# `control` is evaluated first. The rest of a disabled resource is skipped, so it can use facts
# that only one OS family has.
resource "file" "upgrades" {
  control {
    if = facts.os.family == "debian"
  }
  path    = "/etc/apt/apt.conf.d/52webstack"
  content = <<-EOT
    Unattended-Upgrade::Origins-Pattern { "codename=${facts.os.debian.codename}-updates"; };
  EOT
}

resource "package" "epel" {
  control {
    unless = facts.os.family == "debian"
  }
  name = "epel-release"
}

# A disabled resource counts as met.
resource "package" "caddy" {
  depends_on = [resource.package.epel]
}

resource "file" "banner" {
  path    = "/etc/motd"
  content = "${file("files/banner.txt")}${local.fqdn} (${local.stage})\n"
}

resource "file" "resolvers" {
  path    = "/etc/resolv.conf"
  content = join("", formatlist("nameserver %s\n", var.resolvers))
}

# `purge` removes the configuration of a shop that has closed.
resource "directory" "shops" {
  path       = "/etc/caddy/shops"
  purge      = true
  depends_on = [resource.package.caddy]
}

# Using another resource's attribute creates a dependency.
resource "file" "gateway" {
  path = "/etc/caddy/Caddyfile"
  mode = "0644"
  content = templatefile("files/Caddyfile.tmpl", {
    gateway = var.gateway
    shops   = resource.directory.shops.path
  })
}

resource "directory" "overrides" {
  path = "/etc/systemd/system/caddy.service.d"
}

resource "file" "workers" {
  path    = "${resource.directory.overrides.path}/workers.conf"
  content = "[Service]\nEnvironment=GOMAXPROCS=${var.gateway.workers}\n"
}

# Caddy restarts once, however many of these change.
resource "service" "caddy" {
  ensure = var.drained ? "stopped" : "running"
  enable = !var.drained
  subscribe = [
    resource.directory.shops,
    resource.file.gateway,
    resource.file.workers,
    [for vhost in module.vhost : vhost.config],
  ]
}
