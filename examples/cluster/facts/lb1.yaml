role: balancer
address: 192.0.2.10
