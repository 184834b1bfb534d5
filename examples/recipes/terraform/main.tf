variable "app" {
  type = object({ port = number, workers = number, log_level = string })
}

variable "db_password" {
  type      = string
  sensitive = true
}

# A placeholder for your provider's resources.
resource "terraform_data" "app" {
  input            = var.app
  triggers_replace = var.db_password
}

output "workers" {
  value = terraform_data.app.output.workers
}
