stage    = "live"
replicas = 2
limits   = { memory = 4 }
