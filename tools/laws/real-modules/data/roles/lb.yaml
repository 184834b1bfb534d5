classes: [profile::balancer]
profile::balancer::fallbacks: {sorry1: 203.0.113.10, sorry2: 203.0.113.11}
