# Configures APT, and refreshes its lists before any package is installed.
class profile::repositories (Hash[String, Hash] $sources, Hash[String, Hash] $pins) {
  class { 'apt': update => { 'frequency' => 'daily' } }

  create_resources('apt::source', $sources, { 'repos' => 'main' })
  $pins.each |$pin, $settings| {
    apt::pin { $pin: * => $settings }
  }
  apt::conf { 'no-recommends': content => 'APT::Install-Recommends "false";' }

  # The apt class installs gnupg before it refreshes the lists.
  Class['apt::update'] -> Package <| title != 'gnupg' |>
}
