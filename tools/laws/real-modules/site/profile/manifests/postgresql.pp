# Runs PostgreSQL, with an owner for each database and one role that may connect to them all.
class profile::postgresql (Hash[String, Hash] $databases, Hash[String, Scalar] $settings = {}) {
  class { 'postgresql::server': listen_addresses => "localhost,${facts['networking']['ip']}" }
  contain postgresql::server
  include postgresql::server::contrib

  $tuning = { 'shared_buffers' => "${profile::memory_share(25)}MB" } + $settings
  $tuning.each |$key, $value| {
    postgresql::server::config_entry { $key: value => $value }
  }
  postgresql::server::role { 'audit': connection_limit => '2' }

  $databases.each |$database, $config| {
    postgresql::server::db { $database:
      user     => $database,
      password => postgresql::postgresql_password($database, $config['password']),
    }
    postgresql::server::database_grant { "audit on ${database}": db => $database, role => 'audit', privilege => 'CONNECT' }
    postgresql::server::pg_hba_rule { "${database} from the datacenter":
      type        => 'hostssl',
      database    => $database,
      user        => $database,
      address     => lookup('profile::network'),
      auth_method => 'md5',
    }
    $config.get('extensions', []).each |$extension| {
      postgresql::server::extension { "${extension} in ${database}": database => $database, extension => $extension }
    }
  }
  profile::allow { 'postgresql': ports => [5432] }
}
