variable "greeting" {
  type = string
}

variable "database_password" {
  type      = string
  sensitive = true
}

locals {
  web_port = 8080
}

resource "repository" "system" {
  max_age = "1d"
}

module "balancer" {
  source   = "./balancer"
  backends = { for name, host in hosts({ role = "web" }) : name => "${host.address}:${local.web_port}" }

  control { if = facts.role == "balancer" }
}

module "web" {
  source   = "./web"
  port     = local.web_port
  greeting = var.greeting
  database = one(values(hosts({ role = "database" }))).address
  password = var.database_password

  control { if = facts.role == "web" }
}

module "database" {
  source   = "./database"
  password = var.database_password

  control { if = facts.role == "database" }
}
