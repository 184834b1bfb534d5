# Serves each site over TLS, and offers this host to the balancers of its datacenter.
class profile::web (Hash[String, Profile::Site] $sites, Integer[0, 256] $weight = 100) {
  class { 'apache': default_vhost => false, mpm_module => 'event', server_tokens => 'Prod' }
  contain apache
  include apache::mod::headers, apache::mod::status

  file { '/srv/www': ensure => directory }

  $sites.each |$site, $config| {
    $servername = "${site}.example.com"
    $proxy = $config['backend'] ? {
      undef   => {},
      default => {
        'proxy_preserve_host' => true,
        'proxy_pass'          => [{ 'path' => '/', 'url' => "http://127.0.0.1:${config['backend']}/" }],
      },
    }
    $tls = {
      'ssl'      => true,
      'ssl_cert' => "/etc/ssl/sites/${site}.crt",
      'ssl_key'  => "/etc/ssl/sites/${site}.key",
      'headers'  => ['always set Strict-Transport-Security "max-age=31536000"'],
    }

    apache::vhost {
      default:
        servername    => $servername,
        serveraliases => $config['aliases'].lest || { [] },
        docroot       => "/srv/www/${site}";
      "${site}-http":
        port            => 80,
        redirect_status => 'permanent',
        redirect_dest   => "https://${servername}/";
      "${site}-https":
        port => 443,
        *    => deep_merge($tls, $proxy, $config['settings']);
    }
  }

  systemd::dropin_file { 'restart.conf':
    unit    => "${apache::service_name}.service",
    content => "[Service]\nRestart=always\n",
    notify  => Class['apache::service'],
  }
  profile::allow { 'web': ports => [80, 443] }

  @@haproxy::balancermember { $trusted['certname']:
    listening_service => "web-${::datacenter}",
    server_names      => $trusted['hostname'],
    ipaddresses       => $facts['networking']['ip'],
    ports             => '443',
    options           => ['check', "weight ${weight}"],
  }
}
