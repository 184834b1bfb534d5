variable "a_url" { type = string }
variable "a_pem" { type = string }
variable "db_password" { type = string }
variable "a_digest" { type = string }
variable "a_access" { type = string }
variable "a_line" { type = string }
variable "a_server" { type = string }
variable "ssl_key" { type = string }
variable "secret_arn" { type = string }
variable "db_secret" { type = string }
variable "kms_key_id" { type = string }
variable "a_code" { type = string }
variable "a_login" { type = string }
variable "a_licence" { type = string }
variable "a_marked" {
  type      = string
  sensitive = true
}

output "of_0" { value = var.a_url }
output "of_1" { value = var.a_pem }
output "of_2" { value = var.db_password }
output "of_3" { value = var.a_digest }
output "of_4" { value = var.a_access }
output "of_5" { value = var.a_line }
output "of_6" { value = var.a_server }
output "of_7" { value = var.ssl_key }
output "of_8" { value = var.secret_arn }
output "of_9" { value = var.db_secret }
output "of_10" { value = var.kms_key_id }
output "of_11" { value = var.a_marked }
output "of_12" { value = var.a_login }
output "of_13" { value = var.a_licence }

output "licence" { value = sensitive(var.a_licence) }
output "of_url" { value = upper(split("@", var.a_url)[0]) }
output "of_pem" { value = upper(split("\n", var.a_pem)[1]) }
output "of_name" { value = upper("app:${var.db_password}") }
output "of_code" { value = upper("app:${var.a_code}") }
output "in_list" { value = [for it in [var.a_url, var.a_login] : { text = upper(replace(it, ":", "-")) }] }
output "of_login" { value = upper("app:${var.a_login}") }

resource "user" "ann" {
  name     = "ann"
  password = var.a_login
}
