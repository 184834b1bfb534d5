variable "environment" {
  type = string
}

variable "zones" {
  type    = list(string)
  default = ["a", "b"]
}

locals {
  name    = "shop-${var.environment}"
  subnets = [for i, zone in var.zones : cidrsubnet("10.0.0.0/16", 8, i)]
  tags    = { Name = local.name, Server = aws_instance.web.id }
}

resource "aws_instance" "web" {
  ami           = "ami-0abc"
  instance_type = "t3.micro" # enough so far
  user_data     = templatefile("motd.tftpl", { name = local.name })

  root_block_device {
    volume_size = 20
  }
}

resource "aws_instance" "db" {
  ami           = "ami-0abc"
  instance_type = "m5.large"
  depends_on    = [aws_instance.web]
}
