# Copies the files that `strata bundle extract` wrote to bundles/HOST.
- hosts: all
  gather_facts: false
  vars:
    root: ""
  tasks:
    - name: Copy the files
      ansible.builtin.copy:
        src: "bundles/{{ inventory_hostname }}/"
        dest: "{{ root }}/"
        mode: preserve
      no_log: true
      diff: false
