profile::web::port: 443
