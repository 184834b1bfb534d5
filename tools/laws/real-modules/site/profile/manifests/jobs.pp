# Declares the daily jobs that the data lists.
class profile::jobs (Hash[String, Hash] $timers = {}) {
  create_resources('profile::job', $timers)
}
