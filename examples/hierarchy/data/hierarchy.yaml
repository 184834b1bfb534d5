merge:
  proxy: deep
layers:
  - path: common.yaml
  - path: environments/${facts.deployment.environment}.yaml
    remove:
      - [proxy, headers, X-Debug]
  # Only edge2 has such a file.
  - path: nodes/${facts.networking.hostname}.yaml
    optional: true
