variable "stage" {
  type = string
}

variable "replicas" {
  type = number
  validation {
    condition     = var.replicas > 1
    error_message = "Too few."
  }
}

variable "limits" {
  type = object({
    memory = number
    cores  = optional(number, 2)
  })
}

variable "region" {
  default = "south"
}
