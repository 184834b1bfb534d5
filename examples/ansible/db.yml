- hosts: db
  roles:
    - database
