# Drops all traffic that no other profile allows.
class profile::firewall {
  include firewall

  resources { 'firewall': purge => true }

  firewall {
    default:           proto => 'all', action => 'accept';
    '000 established': state => ['RELATED', 'ESTABLISHED'];
    '001 loopback':    iniface => 'lo';
    '002 icmp':        proto => 'icmp';
    '999 drop':        action => 'drop';
  }
  Firewall <| action == 'accept' |> -> Firewall['999 drop']
}
