classes: [profile::base]
profile::web::ensure: running
