port: 443
admins: [ann, bob]
