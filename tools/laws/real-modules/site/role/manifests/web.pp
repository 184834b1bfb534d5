# Serves the public sites behind a balancer.
class role::web {
  include profile::web
}
