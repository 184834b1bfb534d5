# Runs every tier on one host. The balancer collects the member that the same host exports.
class role::standalone {
  include role::mysql, role::postgresql, role::web, profile::balancer
  Class['profile::mysql', 'profile::postgresql'] -> Class['profile::web']
}
