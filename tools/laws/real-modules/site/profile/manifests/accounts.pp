# Declares all users as virtual, and realizes the teams that may log in.
class profile::accounts (Hash[String, Hash] $users, Array[String] $teams) {
  User { ensure => present, managehome => true }

  group { $users.values.map |$user| { $user['team'] }.unique: ensure => present }

  $users.each |$login, $user| {
    @user { $login:
      uid   => $user['uid'],
      gid   => $user['team'],
      shell => pick($user['shell'], '/bin/bash'),
    }
    if $user['team'] in $teams {
      realize(User[$login])
    }
  }

  file { '/etc/sudoers.d/teams':
    source       => 'puppet:///modules/profile/sudoers',
    mode         => '0440',
    validate_cmd => '/usr/sbin/visudo -cf %',
  }
}
