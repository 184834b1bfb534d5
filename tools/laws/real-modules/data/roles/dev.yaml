profile::base::packages: [git, make]
profile::accounts::teams: [developers]
profile::web::sites:
  docs: {}
  mail: {backend: 8025}
  preview: {backend: 3000, aliases: ["*.preview.example.com"]}
