- hosts: all
  tasks:
    - name: Write the settings
      template: {src: app.j2, dest: /etc/app}
    - name: Register
      command: "register {{ a_code | upper }} {{ db_password | upper }}"
