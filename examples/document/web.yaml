# Web server settings, layered in one document.
hierarchy:
  order:
    - "os:{{ lookup('facts.os') }}"
    - "role:{{ lookup('facts.role') }}"
    - "env:{{ lookup('facts.env') }}"
  merge: deep
data:
  # @require
  server: nginx
  # @validate isInt(value)
  port: 80
  packages: [curl]
overrides:
  os:debian:
    packages: [apt-transport-https]
  role:web:
    packages: [goaccess]
  env:prod:
    port: 443
