port: 80
admins: [ann]
size: 10
