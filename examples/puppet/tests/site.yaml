- name: every host compiles
  compiles: true

- name: web servers run nginx
  where: name startsWith "web"
  classes: [profile::web]
  resources:
    Service[nginx]: {ensure: running}
    Package[telnet]: false
