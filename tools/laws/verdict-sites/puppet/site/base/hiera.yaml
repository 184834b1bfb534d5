version: 5
hierarchy:
  - name: Defaults
    path: all.yaml
