replicas: 1
image:
  tag: 7
