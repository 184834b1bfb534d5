class app (
  $converted,
  $copy,
  Variant[String, Sensitive[String]] $typed,
  $wrapped,
  $in_string,
  $by_type,
  $by_splat,
  $by_class,
  $by_template,
  $by_function,
  $by_loop,
  $created,
  $block,
  $url,
  $pem,
  $server,
  $room,
  Variant[String, Sensitive[String]] $unset = 'Secret1default',
) {
  file { '/wrapped': content => Sensitive($wrapped) }
  file { '/string': content => Sensitive("${server} ${in_string}") }
  app::login { 'type': phrase => $by_type, room => $room }
  app::login { 'splat': * => $by_splat }
  create_resources('app::login', $created)
  class { 'app::inner': phrase => $by_class }
  file { '/template': content => epp('app/login.epp', { 'phrase' => $by_template, 'room' => $room }) }
  file { '/function': content => app::conceal($by_function) }
  file { '/result': content => Sensitive(app::fetch()) }
  $by_loop.each |$name, $user| {
    file { "/loop/${name}": content => Sensitive($user['phrase']), owner => $user['room'] }
  }
  file { '/all': content => "${copy} ${url} ${upcase($wrapped)} ${upcase($by_type)} ${unset}" }
}
