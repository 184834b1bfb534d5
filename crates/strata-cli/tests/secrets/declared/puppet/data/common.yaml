lookup_options:
  app::converted: {convert_to: Sensitive}
app::converted: &login Secret1converted
app::copy: *login
app::typed: Secret1typed
app::wrapped: Secret1wrapped
app::in_string: Secret1string
app::by_type: Secret1type
app::by_splat: {phrase: Secret1splat, room: Plain1splat}
app::by_class: Secret1class
app::by_template: Secret1template
app::by_function: Secret1function
app::of_function: Secret1result
app::by_loop: {ann: {phrase: Secret1loop, room: Plain1loop}}
app::created: {bob: {phrase: Secret1created, room: Plain1created}}
app::block: ENC[PKCS7,Secret1block]
app::url: postgres://app:Secret1url@db/app
app::pem: |
  -----BEGIN PRIVATE KEY-----
  Secret1pem
  -----END PRIVATE KEY-----
app::server: plain1.example.com
app::room: Plain1room
