variable "flagged" { sensitive = true }
variable "url" {}
variable "room" {}

resource "terraform_data" "all" {
  input = [upper(var.flagged), var.url, var.room]
}
