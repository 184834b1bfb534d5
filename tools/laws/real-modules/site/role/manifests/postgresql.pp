# Holds the databases of the API and the reports.
class role::postgresql {
  include profile::postgresql
  profile::job { 'vacuum': command => '/usr/bin/vacuumdb --all --analyze', user => 'postgres' }
}
