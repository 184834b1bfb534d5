variable "flagged" { sensitive = true }
variable "passing" { ephemeral = true }
variable "url" {}
variable "pem" {}
variable "room" {}

resource "terraform_data" "all" {
  input = [upper(var.flagged), var.url, var.pem, var.room]
}

resource "terraform_data" "computed" {
  input = [upper(var.url), upper(file("tls.key"))]
}
