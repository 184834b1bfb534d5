resource "terraform_data" "net" {
  input = [var.zones, [for name in fileset("${path.module}/rules", "*") : filemd5("${path.module}/rules/${name}")]]
}

output "name" {
  value = "net-${var.region}"
}
