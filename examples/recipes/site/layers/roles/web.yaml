app: {port: 8080}
packages: {nginx: true}
