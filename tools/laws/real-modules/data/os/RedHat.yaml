profile::base::packages: [bind-utils]
postgresql::globals::version: "10"
