---
role: web
services: [monitoring]
os:
  name: Debian
  family: Debian
  release: {full: "12.7", major: "12"}
networking:
  hostname: web02
  ip: 192.0.2.12
