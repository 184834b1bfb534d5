postgresql::globals::version: "14"
profile::repositories::pins:
  no-snapd: {packages: [snapd], version: "*", priority: -1}
