proxy:
  bind: {port: 4443}
