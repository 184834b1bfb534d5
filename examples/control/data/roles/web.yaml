classes: [profile::web]
profile::web::port: "443"
profile::web::wokers: 8
profile::base::timezone: UTC
