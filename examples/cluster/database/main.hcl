variable "password" {
  type      = string
  sensitive = true
}

resource "package" "redis-server" {}

resource "block" "settings" {
  path       = "/etc/redis/redis.conf"
  marker     = "cluster"
  content    = <<-END
    bind ${facts.address}
    requirepass ${var.password}
  END
  depends_on = [resource.package.redis-server]
}

resource "service" "redis-server" {
  enable    = true
  subscribe = [resource.block.settings]
}
