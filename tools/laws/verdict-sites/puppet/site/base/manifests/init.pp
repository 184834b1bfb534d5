class base (Array[String] $admins, String $shell) {
  user { $admins: shell => "/bin/${shell}" }
  file { '/etc/motd': content => epp('base/motd.epp', { 'text' => lookup('greeting') }) }
  file { '/etc/skel': source => 'puppet:///modules/base/skel', recurse => true }
  file { '/etc/issue': content => file('base/../texts/issue') }
}
