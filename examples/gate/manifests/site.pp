# This has two errors on purpose. See docs/gate.md.
package { lookup('package'): }

file { '/etc/shop.conf': mode => 644, require => Service['shop'] }
~> service { 'shop': ensure => running }
