variable owners {
  type    = "list"
  default = "${["ops"]}"
}
