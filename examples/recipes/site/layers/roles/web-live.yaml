app: {workers: 8}
