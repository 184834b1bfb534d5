# Runs MySQL, with an owner for each database and one account that reads them all.
class profile::mysql (Sensitive[String] $root_password, Hash[String, Hash] $databases) {
  # MySQL matches clients by a wildcard: 192.0.2.0/24 becomes 192.0.2.%.
  $clients = lookup('profile::network').regsubst('0/24$', '%')

  class { 'mysql::server':
    root_password           => $root_password.unwrap,
    remove_default_accounts => true,
    override_options        => {
      'mysqld' => {
        'bind-address'            => $facts['networking']['ip'],
        'innodb_buffer_pool_size' => "${profile::memory_share(50)}M",
      },
    },
  }
  contain mysql::server

  file { '/root/.mysql-password': content => $root_password, mode => '0600' }
  mysql_user { 'audit@localhost': plugin => 'unix_socket' }

  $databases.each |$database, $settings| {
    mysql::db { $database: user => $database, host => $clients, * => $settings }
    mysql_grant { "audit@localhost/${database}.*":
      user       => 'audit@localhost',
      table      => "${database}.*",
      privileges => ['SELECT'],
      require    => Mysql::Db[$database],
    }
  }
  profile::allow { 'mysql': ports => [3306] }
}
