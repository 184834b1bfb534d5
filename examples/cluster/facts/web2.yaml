role: web
address: 192.0.2.12
