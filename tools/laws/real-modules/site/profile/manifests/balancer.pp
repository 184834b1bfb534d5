# Spreads TLS connections over the web servers of the datacenter.
class profile::balancer (Hash[String, Stdlib::IP::Address] $fallbacks = {}) {
  $pool = "web-${::datacenter}"

  class { 'haproxy':
    merge_options  => true,
    global_options => { 'maxconn' => String(4000 * $facts['processors']['count']) },
  }
  haproxy::listen { $pool:
    collect_exported => false,
    ipaddress        => $facts['networking']['ip'],
    ports            => '8443',
    mode             => 'tcp',
    options          => { 'balance' => 'leastconn', 'option' => ['tcplog', 'tcp-check'] },
  }
  Haproxy::Balancermember <<| listening_service == $pool |>>

  unless $fallbacks.empty {
    haproxy::balancermember { 'fallbacks':
      listening_service => $pool,
      server_names      => $fallbacks.keys,
      ipaddresses       => $fallbacks.values,
      ports             => '443',
      options           => 'backup',
    }
  }
  haproxy::listen { 'stats':
    bind    => { '127.0.0.1:9000' => [] },
    mode    => 'http',
    options => { 'stats' => ['uri /', 'refresh 10s'] },
  }

  systemd::service_limits { 'haproxy.service': limits => { 'LimitNOFILE' => 65536 } }
  profile::allow { 'balancer': ports => [8443], public => true }
}
