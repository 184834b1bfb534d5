class web (Web::Port $port) {
  $workers = web::workers($facts['cores'])
  $timeout = 30
  file { '/etc/web.conf': content => template('web/web.conf.erb') }
  file { '/etc/pools': content => web::pools() }
}
