class profile::web (
  Profile::Port $port,
  Integer[1] $workers = 2,
) {}
