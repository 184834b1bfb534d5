class profile::web (
  Integer $port,
) {
  file { '/etc/nginx/conf.d/port.conf':
    content => "listen ${port};\n",
  }
}
