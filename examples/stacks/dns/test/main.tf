module "zone" {
  source = "../../modules/zone"
  domain = "test.example.com"
}
