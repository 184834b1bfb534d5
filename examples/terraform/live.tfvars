environment = "live"
zones       = ["a", "b", "c"]
