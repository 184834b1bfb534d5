variable "zone" {
  description = "A name from the time zone database, such as `Europe/Berlin`."
  type        = string
}
