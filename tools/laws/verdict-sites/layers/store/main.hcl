variable "size" {
  type = number
}

variable "licence" {
  type = string
}

resource "file" "conf" {
  path    = "/etc/store.conf"
  content = "${file("${path.module}/head.txt")} ${var.size} ${var.licence}"
}
