- hosts: web
  tasks:
    - copy: {dest: /srv/a, content: "{{ phrase }} {{ line }} {{ room }}"}
