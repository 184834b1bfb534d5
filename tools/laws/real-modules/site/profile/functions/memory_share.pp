# Returns a percentage of the host's memory, in megabytes.
function profile::memory_share(Integer[1, 100] $percent) >> Integer {
  $facts['memory']['system']['total_bytes'] / (1024 * 1024) * $percent / 100
}
