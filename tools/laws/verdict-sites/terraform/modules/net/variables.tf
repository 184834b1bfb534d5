variable "region" {
  type = string
}

variable "zones" {
  default = 2
}
