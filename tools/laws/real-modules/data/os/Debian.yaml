classes: [profile::repositories]
profile::base::packages: [dnsutils, needrestart]
profile::repositories::sources:
  internal:
    location: "https://apt.%{::datacenter}.example.com/internal"
    keyring: /usr/share/keyrings/example.gpg
profile::repositories::pins:
  internal: {origin: "apt.%{::datacenter}.example.com", priority: 700}
