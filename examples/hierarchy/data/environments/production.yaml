proxy:
  bind: {host: 0.0.0.0, port: 443}
  allow: [0.0.0.0/0]
