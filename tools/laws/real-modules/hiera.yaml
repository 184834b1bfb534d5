version: 5
defaults:
  datadir: data
  data_hash: yaml_data
hierarchy:
  - name: Host
    path: "nodes/%{trusted.certname}.yaml"
  - name: Role
    path: "roles/%{::role}.yaml"
  - name: Datacenter
    path: "datacenters/%{::datacenter}.yaml"
  - name: Operating system
    paths:
      - "os/%{facts.os.name}-%{facts.os.release.major}.yaml"
      - "os/%{facts.os.family}.yaml"
  - name: Defaults
    paths: [applications.yaml, common.yaml]
