inputs = {
  flagged = "Secret1flagged"
  url     = "postgres://app:Secret1url@db/app"
  room    = "Plain1room"
}
