profile::network: 198.51.100.0/24
ntp::iburst_enable: false
profile::jobs::timers:
  prune-tmp: {hour: 2}
