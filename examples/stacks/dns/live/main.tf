module "zone" {
  source = "../../modules/zone"
  domain = "example.com"
  ttl    = 3600
}
