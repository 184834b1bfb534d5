variable "open_ports" {
  type    = list(number)
  default = [80, 443]
}

resource "package" "nftables" {}

# The kernel takes the file as a whole. It replaces only its own table, so the rules of Docker or Podman stay.
resource "file" "rules" {
  path       = "/etc/nftables.conf"
  content    = <<-END
    table inet strata
    delete table inet strata
    table inet strata {
      chain input {
        type filter hook input priority filter; policy drop;
        ct state established,related accept
        iif lo accept
        meta l4proto { icmp, ipv6-icmp } accept
        tcp dport { ${join(", ", distinct(concat([22], var.open_ports)))} } accept
      }
    }
  END
  validate   = "nft --check --file %"
  depends_on = [resource.package.nftables]
}

# A restart would flush all tables first.
resource "service" "nftables" {
  enable    = true
  refresh   = "reload"
  subscribe = [resource.file.rules]
}
