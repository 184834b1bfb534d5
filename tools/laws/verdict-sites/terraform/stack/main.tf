locals {
  modules = "../modules"
  size    = yamldecode(file("../settings/${var.stage}.yaml")).size
}

resource "terraform_data" "replica" {
  count = var.replicas
  input = [var.limits, local.size * 2]
}

resource "terraform_data" "worker" {
  count = terraform.workspace == "live" ? 3 : 0
  input = templatefile("worker.tftpl", { region = var.region })
}

module "net" {
  source = "${local.modules}/net"
  region = var.region
}

output "net" {
  value = module.net.name
}
