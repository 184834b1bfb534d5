class store (Integer $size, String $licence = $facts['licence']) {
  file { '/etc/store.conf': content => "size ${size} of 100" }
  file { '/etc/store.profile': content => file('base/../../../conf/.profile') }
}
