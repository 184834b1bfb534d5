version: 5
hierarchy:
  - name: Role
    path: "roles/%{::role}.yaml"
  - name: Common
    path: common.yaml
