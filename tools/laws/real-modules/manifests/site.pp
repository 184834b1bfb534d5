# The name of a host gives its role and its datacenter: web1.ams.example.com is a web server in ams.
if $trusted['certname'] =~ /^([a-z]+)\d+\.([a-z]+)\.example\.com$/ {
  $role       = $1
  $datacenter = $2
} else {
  fail("${trusted['certname']} does not name a role and a datacenter")
}

File { backup => false }
Exec { path => ['/usr/sbin', '/usr/bin', '/sbin', '/bin'] }

lookup('classes', Array[String], 'unique').include

# A developer's machine runs the whole stack.
node /^dev\d+\./ {
  include role::standalone
}

node default {}
