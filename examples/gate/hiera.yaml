version: 5
hierarchy:
  - name: Family
    path: "%{facts.osfamily}.yaml"
  - name: Common
    path: common.yaml
