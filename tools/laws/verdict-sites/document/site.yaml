hierarchy:
  order:
    - "role:{{ lookup('facts.role') }}"
  merge: deep
data:
  # @validate isInt(value)
  port: 80
  # @require
  licence: free
  threads: "{{ Facts.cores * 2 }}"
  admins: [ann]
overrides:
  role:web:
    port: 443
    admins: [bob]
  role:store:
    size: 20
    licence: "{{ lookup('facts.licence') }}"
