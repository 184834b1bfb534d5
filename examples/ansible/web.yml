- hosts: web
  roles:
    - proxy
