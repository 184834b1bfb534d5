flagged: Secret1flagged
url: postgres://app:Secret1url@db/app
pem: |
  -----BEGIN PRIVATE KEY-----
  Secret1pem
  -----END PRIVATE KEY-----
room: Plain1room
