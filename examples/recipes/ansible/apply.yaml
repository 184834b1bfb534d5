# Applies the `file` resources of the bundle unpacked in bundles/HOST, in dependency order.
- hosts: all
  gather_facts: false
  vars:
    root: ""
    bundle: "{{ playbook_dir }}/bundles/{{ inventory_hostname }}"
    # Unlike vars_files, a lookup does not evaluate Jinja expressions in the data.
    catalog: "{{ lookup('file', bundle ~ '/catalog.json') | from_json }}"
    files: "{{ catalog.resources | selectattr('type', 'eq', 'file') | map(attribute='attributes') }}"
  tasks:
    - name: Create the directories
      ansible.builtin.file:
        path: "{{ root }}{{ item }}"
        state: directory
      loop: "{{ files | map(attribute='path') | map('dirname') | unique }}"

    - name: Write the files
      ansible.builtin.copy:
        dest: "{{ root }}{{ item.path }}"
        mode: "{{ item.mode }}"
        # `string` stops Ansible from parsing and reformatting JSON content.
        content: "{{ item.content | default(omit) | string }}"
        src: "{{ bundle ~ '/assets/' ~ item.source.sha256 if 'source' in item else omit }}"
      loop: "{{ files }}"
      no_log: true
      diff: false
