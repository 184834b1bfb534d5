- name: web servers speak TLS
  where: facts.role == "web"
  expect:
    profile::web::port: 443
    profile::users.alice.shell: /bin/zsh
  absent: [profile::db::password]

- name: every host has two clocks
  assert:
    - len(lookup("profile::ntp::servers")) >= 2
