# Applies to every host.
class profile::base (Array[String[1]] $packages) {
  include ntp, systemd, profile::accounts, profile::firewall, profile::jobs, profile::ssh

  ensure_packages($packages)

  concat { '/etc/motd': }
  concat::fragment { 'motd header':
    target  => '/etc/motd',
    content => template('profile/motd.erb'),
    order   => '01',
  }
}
