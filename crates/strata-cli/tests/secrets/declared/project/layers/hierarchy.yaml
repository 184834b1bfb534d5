layers:
  - path: common.yaml
  - {path: sops.yaml, decrypt: sops}
