os:
  family: RedHat
