class profile::base {
  file { '/etc/motd':
    content => "Managed by Puppet, on ${facts['os']['family']}\n",
  }
}
