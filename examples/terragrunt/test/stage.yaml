servers: 1
