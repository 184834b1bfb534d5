classes: [profile::base]
profile::base::timezone: UTC
