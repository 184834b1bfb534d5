variable "domain" {
  type = string
}

variable "ttl" {
  type    = number
  default = 300
}

resource "aws_route53_zone" "this" {
  name = var.domain
}

resource "aws_route53_record" "www" {
  zone_id = aws_route53_zone.this.zone_id
  name    = "www.${var.domain}"
  type    = "CNAME"
  ttl     = var.ttl
  records = ["shop.${var.domain}"]
}
