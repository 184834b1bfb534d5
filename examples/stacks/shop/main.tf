resource "aws_instance" "web" {
  count         = var.servers
  ami           = "ami-0abc"
  instance_type = var.size
}

resource "aws_db_instance" "orders" {
  engine                  = "postgres"
  instance_class          = var.database.class
  backup_retention_period = var.database.backup_days
}
