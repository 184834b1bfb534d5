lookup_options:
  profile::base::packages: {merge: unique}
  profile::accounts::teams: {merge: unique}
  profile::web::sites: {merge: deep}
  '^profile::(jobs|repositories)::':
    merge: deep
  profile::mysql::root_password: {convert_to: Sensitive}

classes: [profile::base]

profile::base::packages: [curl, rsync, tmux]
profile::accounts::teams: [ops]
profile::accounts::users:
  ingrid: {uid: 2001, team: ops}
  kwame: {uid: 2002, team: ops, shell: /bin/sh}
  mirela: {uid: 2003, team: developers}
  tomasz: {uid: 2004, team: developers}
  yuki: {uid: 2005, team: dba}

profile::ssh::options:
  PermitRootLogin: "no"
  PasswordAuthentication: "no"
  X11Forwarding: "no"
  ClientAliveInterval: 300

profile::jobs::timers:
  prune-tmp: {command: /usr/bin/find /var/tmp -type f -mtime +30 -delete, hour: 4}

ntp::servers: ["ntp1.%{::datacenter}.example.com", "ntp2.%{::datacenter}.example.com"]
# Sharing host keys needs the sshkey type, which is in another module.
ssh::storeconfigs_enabled: false
systemd::manage_journald: true
systemd::journald_settings: {Storage: persistent, SystemMaxUse: 1G}
