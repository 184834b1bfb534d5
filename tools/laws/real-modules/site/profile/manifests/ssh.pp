# Runs the SSH server, and admits only the teams of this host.
class profile::ssh (Boolean $public = false) {
  $options = lookup('profile::ssh::options', Hash, 'deep')

  class { 'ssh':
    server_options => $options + { 'AllowGroups' => $profile::accounts::teams.join(' ') },
    client_options => { 'Host *.example.com' => { 'StrictHostKeyChecking' => 'yes' } },
  }
  ssh::server::match_block { 'developers':
    type    => 'Group',
    options => { 'AllowTcpForwarding' => bool2str($public, 'local', 'no') },
  }
  profile::allow { 'ssh': ports => [pick($options['Port'], 22)].flatten, public => $public }
}
