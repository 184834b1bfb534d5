# A web site. With a `backend` port, Apache is a proxy for it. `settings` are parameters of apache::vhost.
type Profile::Site = Struct[{
  Optional['aliases']  => Array[String[1]],
  Optional['backend']  => Stdlib::Port,
  Optional['settings'] => Hash[String[1], Data],
}]
