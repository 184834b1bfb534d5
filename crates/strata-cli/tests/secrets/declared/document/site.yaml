data:
  url: postgres://app:Secret1url@db/app
  pem: "-----BEGIN PRIVATE KEY-----\nSecret1pem\n-----END PRIVATE KEY-----"
  login: Secret1login
  room: Plain1room
ccm:
  resources_jet_file: resources.jet
