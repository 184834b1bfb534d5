lookup_options:
  base::admins:
    merge: unique
base::admins: [ann]
web::port: 80
store::size: 10
greeting: "port %{lookup('web::port')}"
