variable "port" {
  type = number
}

variable "greeting" {
  type = string
}

variable "database" {
  description = "Its address."
  type        = string
}

variable "password" {
  type      = string
  sensitive = true
}

resource "package" "needed" {
  for_each = toset(["busybox", "redis-tools"])
  name     = each.key
}

resource "directory" "app" {
  path      = "/srv/app"
  source    = { "cgi-bin/index.cgi" = file("index.cgi") }
  file_mode = "0755"
}

resource "file" "settings" {
  path    = "/etc/app.env"
  content = <<-END
    GREETING=${var.greeting}
    DATABASE=${var.database}
    REDISCLI_AUTH=${var.password}
  END
}

resource "file" "unit" {
  path    = "/etc/systemd/system/app.service"
  content = <<-END
    [Service]
    ExecStart=/bin/busybox httpd -f -u www-data -h /srv/app -p ${facts.address}:${var.port}
    EnvironmentFile=${resource.file.settings.path}

    [Install]
    WantedBy=multi-user.target
  END
}

resource "service" "app" {
  enable     = true
  subscribe  = [resource.directory.app, resource.file.settings, resource.file.unit]
  depends_on = [resource.package.needed]

  # The host returns to the pool only if its page works, and with that the database.
  health_check {
    command   = "busybox wget -q -O /dev/null http://${facts.address}:${var.port}/"
    tries     = 10
    try_sleep = "500ms"
  }
}
