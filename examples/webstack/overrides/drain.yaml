# For --var-file: these values replace those from the layers.
drained: true
resolvers: [203.0.113.99]
