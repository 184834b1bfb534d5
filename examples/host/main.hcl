resource "directory" "hello" {
  path = "/srv/hello"
}

resource "file" "page" {
  path    = "${resource.directory.hello.path}/index.html"
  content = "Hello, ${var.audience}!\n"
}

variable "audience" {
  type    = string
  default = "world"
}
