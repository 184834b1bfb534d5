# Opens TCP ports to the datacenter, or to everyone.
define profile::allow (Array[Stdlib::Port, 1] $ports, Boolean $public = false) {
  firewall { "100 ${title}":
    proto  => 'tcp',
    dport  => $ports,
    source => unless $public { lookup('profile::network') },
    action => 'accept',
  }
  concat::fragment { "motd ${title}":
    target  => '/etc/motd',
    content => "Open for ${title}: ${ports.join(', ')}\n",
  }
}
