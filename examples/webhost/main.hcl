# A Debian web host. Put your own keys in `keys`, and your own repository below.

variable "repository" {
  type    = string
  default = "https://apt.example.com/debian"
}

locals {
  admins = ["ann", "bob"]
  sites  = ["shop.example.com", "blog.example.com"]
}

resource "repository" "company" {
  url        = var.repository
  suites     = ["bookworm"]
  components = ["main"]
  key        = asset("keys/repository.asc")
  max_age    = "1d"
}

resource "package" "all" {
  for_each = toset(["nginx", "openssh-server", "sudo"])
  name     = each.key
}

# The packages bring these directories. Every file in them that is not declared here is removed.
# That includes any rule for `sudo`, so add the account that you deploy with to `admins`.
resource "directory" "drop_ins" {
  for_each   = toset(["/etc/nginx/sites-enabled", "/etc/ssh/sshd_config.d", "/etc/sudoers.d"])
  path       = each.key
  purge      = true
  depends_on = [resource.package.all]
}

resource "user" "admin" {
  for_each = toset(local.admins)
  name     = each.key
  shell    = "/bin/bash"
}

resource "ssh_key" "admin" {
  for_each  = toset(local.admins)
  user      = each.key
  keys      = [file("keys/${each.key}.pub")]
  exclusive = true
}

resource "group" "sudo" {
  members = local.admins
}

resource "file" "sudoers" {
  path     = "/etc/sudoers.d/admins"
  content  = "%sudo ALL=(ALL:ALL) NOPASSWD: ALL\n"
  mode     = "0440"
  validate = "visudo -cf %"
}

resource "ini_setting" "sshd" {
  for_each   = { PasswordAuthentication = "no", PermitRootLogin = "no" }
  path       = "/etc/ssh/sshd_config"
  setting    = each.key
  value      = each.value
  separator  = " "
  depends_on = [resource.package.all["openssh-server"]]
}

resource "service" "ssh" {
  enable    = true
  refresh   = "reload"
  subscribe = [resource.ini_setting.sshd, resource.directory.drop_ins["/etc/ssh/sshd_config.d"]]
}

resource "directory" "root" {
  for_each = toset(local.sites)
  path     = "/srv/www/${each.key}"
  owner    = "ann"
  group    = "www-data"
}

resource "file" "site" {
  for_each = resource.directory.root
  path     = "/etc/nginx/sites-enabled/${each.key}"
  content  = templatefile("site.conf.tmpl", { name = each.key, root = each.value.path })
}

resource "service" "nginx" {
  enable    = true
  refresh   = "reload"
  subscribe = [resource.file.site, resource.directory.drop_ins["/etc/nginx/sites-enabled"]]
}

resource "sysctl" "backlog" {
  name  = "net.core.somaxconn"
  value = 8192
}

resource "directory" "units" {
  path   = "/etc/systemd/system"
  source = assets("units")
  notify = [resource.service.backup]
}

resource "service" "backup" {
  name   = "backup.timer"
  enable = true
}
