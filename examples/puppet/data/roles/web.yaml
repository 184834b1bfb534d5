classes: [role::web]
profile::web::port: 443
