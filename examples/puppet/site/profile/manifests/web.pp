class profile::web (
  Enum['running', 'stopped'] $ensure,
  Boolean $enable = true,
  Integer $port = 80,
) {
  package { 'nginx': }
  -> file { '/etc/nginx/site.conf':
    content => template('profile/site.conf.erb'),
  }
  ~> service { 'nginx':
    ensure => $ensure,
    enable => $enable,
  }
}
