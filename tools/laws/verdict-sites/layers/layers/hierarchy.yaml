layers:
  - path: all.yaml
  - path: roles/${facts.role}.yaml
