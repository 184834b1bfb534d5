merge: {app: deep, packages: deep}
layers:
  - path: common.yaml
  - path: roles/${facts.role}.yaml
  - path: stages/${facts.stage}.yaml
  - path: roles/${facts.role}-${facts.stage}.yaml
    optional: true
  - path: hosts/${facts.host}.yaml
    optional: true
