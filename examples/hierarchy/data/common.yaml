proxy:
  bind: {host: localhost, port: 3000}
  allow: [192.0.2.0/24]
  headers:
    X-Debug: "on"
    X-Team: platform
