output "name" {
  value      = local.name
  depends_on = [aws_instance.web]
}
