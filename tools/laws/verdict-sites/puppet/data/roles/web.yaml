base::admins: [bob]
web::port: 443
