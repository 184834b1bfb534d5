gateway:
  trusted: []           # an empty list replaces the lower layer's list
  workers: 1

shops:
  cards:
    open: true

metrics:
  labels: {}            # an empty map changes nothing
