# Strata checks every layer against these types before merging, so it finds an error even if a
# higher layer overrides the value.

variable "gateway" {
  description = "The host's gateway: listen address, trusted networks and response headers."
  type = object({
    listen      = object({ address = string, port = number })
    trusted     = list(string)
    headers     = map(string)
    certificate = optional(string)
    workers     = optional(number, 4)
  })
  nullable = false

  validation {
    condition     = var.gateway.listen.port >= 1 && var.gateway.listen.port <= 65535
    error_message = "The port must be between 1 and 65535."
  }

  validation {
    condition     = var.gateway.listen.port != 443 || var.gateway.certificate != null
    error_message = "Port 443 requires a certificate."
  }
}

variable "shops" {
  description = "The shops that a host serves, keyed by short name."
  type = map(object({
    domain   = string
    root     = string
    aliases  = optional(list(string), [])
    moved_to = optional(string)
    open     = optional(bool, true)
  }))
}

variable "metrics" {
  type = object({
    collector = string
    every     = number
    probes    = list(string)
    labels    = map(string)
  })
}

variable "metrics_key" {
  description = "Hidden in errors, explanations and `bundle show`."
  type        = string
  sensitive   = true
}

variable "resolvers" {
  description = "Name servers, in order of preference."
  type        = list(string)
  default     = ["192.0.2.1"]
}

variable "drained" {
  description = "A drained host keeps its configuration but serves no traffic."
  type        = bool
  default     = false
}
