- name: Configure the database
  ansible.builtin.template:
    src: access.conf.j2
    dest: /etc/postgresql/access.conf
