a_url: "pg://app:Declared1url@db/app"
a_pem: "-----BEGIN PRIVATE KEY-----\nDeclared1pem\n-----END PRIVATE KEY-----"
db_password: "Guessed1name"
a_digest: "$6$Guessed1hash$abcdefghijklm"
a_access: "glpat-Guessed1token-abcdefghi"
a_line: "API_TOKEN=Guessed1line"
a_server: "Plain1server"
ssl_key: "/etc/ssl/Plain1path.pem"
secret_arn: "Plain1name"
db_secret: "arn:aws:secretsmanager:Plain1arn"
kms_key_id: "Plain1id"
a_code: Guessed1site
a_typed: Declared1typed
a_wrapped: &login Declared1wrapped
a_converted: Declared1converted
a_cipher: ENC[PKCS7,Declared1eyaml]
a_map: {word: Declared1member, host: Plain1member}
a_login: Used1user
a_licence: Used1file
a_copy: *login # Declared1wrapped
lookup_options:
  a_converted: {convert_to: Sensitive}
