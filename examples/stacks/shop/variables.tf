variable "size" {
  type    = string
  default = "t3.nano"
}

variable "servers" {
  type = number

  validation {
    condition     = var.servers > 0
    error_message = "The shop needs a server."
  }
}

variable "database" {
  type = object({
    class       = string
    backup_days = optional(number, 1)
  })
}
