# Layers go from most general to most specific. Variables under `merge` are merged member by
# member; all others are replaced.
merge:
  gateway: deep
  shops: deep
  metrics: deep
layers:
  - path: all.yaml
  - path: stages/${facts.placement.stage}.yaml
    remove:
      - [gateway, headers, X-Draft]
  - path: sites/${facts.placement.site}.json
  - path: hosts/${facts.network.host}.yaml
    optional: true
    remove:
      - [shops, posters]
