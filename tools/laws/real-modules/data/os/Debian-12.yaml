postgresql::globals::version: "15"
profile::repositories::sources:
  backports: {location: "https://mirror.example.com/debian", release: bookworm-backports}
profile::repositories::pins:
  haproxy: {packages: [haproxy], release: bookworm-backports, priority: 600}
