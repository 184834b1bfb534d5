"""The edits that gate.py makes in the site of real modules: one for each kind of mistake, and some harmless ones."""

from dataclasses import dataclass

# The bastions have the smallest catalogs, so most cases use one.
DEBIAN = "bastion1.ams.example.com"
REDHAT = "bastion2.fra.example.com"
MYSQL = "mysql1.ams.example.com"
POSTGRESQL = "pg1.ams.example.com"
WEB = "web1.ams.example.com"

COMMON = "data/common.yaml"
ERB = "site/profile/templates/motd.erb"
EPP = "site/profile/templates/job.service.epp"


@dataclass(frozen=True)
class Edit:
    """Replaces the only occurrence of `old` in a file. Without `old` it adds the file, and without a file nothing."""

    file: str = ""
    old: str = ""
    new: str = ""
    host: str = DEBIAN


@dataclass(frozen=True)
class Edits:
    """Those for one version of Puppet."""

    mistakes: dict[str, Edit]
    beyond_rspec: dict[str, Edit]
    harmless: dict[str, Edit]

    def is_mistake(self, name: str) -> bool:
        return name in self.mistakes or name in self.beyond_rspec or name in WITHOUT_HOST


def profile(name: str, old: str, new: str, host: str = DEBIAN) -> Edit:
    return Edit(f"site/profile/manifests/{name}.pp", old, new, host)


def add(*lines: str, to: str = "base", host: str = DEBIAN) -> Edit:
    """Appends lines to the body of a profile."""
    return profile(to, "\n}\n", "".join(f"\n  {line}" for line in lines) + "\n}\n", host)


COMPILATION = {
    "missing comma": profile("accounts", "'0440',", "'0440'"),
    "unknown class": profile("base", "profile::jobs", "profile::cronjobs"),
    "class named unlike its file": profile("jobs", "class profile::jobs", "class profile::timers"),
    "unknown defined type": profile("ssh", "profile::allow", "profile::alow"),
    "type of a module that is not installed": add("vcsrepo { '/srv/tools': ensure => present }"),
    "unknown function": profile("base", "ensure_packages", "ensure_package"),
    "unknown data type": profile("allow", "Stdlib::Port", "Stdlib::Ports"),
    "unknown class parameter": profile("ssh", "client_options", "client_settings"),
    "unknown parameter of a defined type": profile("ssh", "public =>", "open =>"),
    "missing parameter": add("profile::job { 'report': hour => 5 }"),
    "scalar for a list parameter": add("profile::allow { 'metrics': ports => 9100 }"),
    "duplicate resource": add("package { 'curl': ensure => latest }"),
    "constant title in a loop": add("$packages.each |$package| { notify { 'tool': message => $package } }"),
    "two titles for one path": add("file { 'sudoers': path => '/etc/sudoers.d/teams' }"),
    "class declared after include": add("class { 'ntp': iburst_enable => true }"),
    "reassigned variable": add("$packages = $packages + ['vim']"),
    "repeated attribute": profile("accounts", "'0440',", "'0440', mode => '0400',"),
    "override without inheritance": add("File['/etc/sudoers.d/teams'] { mode => '0400' }"),
    "require of an undeclared resource": add("file { '/etc/vimrc': require => Package['vim'] }"),
    "arrow to an undeclared class": add("Class['ntp'] -> Class['profile::web']"),
    "resource of another system": add("package { 'jq': require => Exec['apt_update'] }", host=REDHAT),
    "module of another system": add("include apt", host=REDHAT),
    "require of an unrealized resource": add("file { '/srv/dba': require => User['yuki'] }", host=WEB),
    "realize of an unknown resource": add("realize(User['olga'])"),
    "index into a missing fact": add("$address = $facts['network']['ip']"),
    "selector without a match": add("$editor = $facts['os']['family'] ? { 'Debian' => 'vim' }", host=REDHAT),
    "string compared with a number": add("if $facts['os']['release']['major'] >= 12 { package { 'jq': } }"),
    "number for a string argument": add("$is_new = versioncmp($facts['os']['release']['major'], 12) >= 0"),
    "variable read before its class": profile("base", "include ntp,", "include profile::ssh, ntp,"),
    "pick without a value": profile("accounts", ", '/bin/bash')", ")"),
    "no node block": Edit("manifests/site.pp", "node default {}", ""),
}

CYCLES = {
    "cycle of two resources": add("file { '/etc/ntp.keys': require => Service['ntp'], notify => Service['ntp'] }"),
    "cycle of classes": add("Class['ntp::service'] -> Class['ntp::install']"),
    "cycle with the own class": add("file { '/etc/issue': require => Class['profile::base'] }"),
    "cycle through contain": add("contain ntp", "Class['ntp'] -> Class['profile::base']"),
    "cycle through the require function": add("require ntp", "file { '/etc/ntp.keys': notify => Service['ntp'] }"),
    "cycle through a defined type": add("Firewall['999 drop'] -> Profile::Allow['ssh']"),
    "cycle through a collector": add("Package['curl'] -> Apt::Source['internal']"),
    "cycle through a resource default": add("Exec { require => Exec['sync'] }", "exec { 'sync': }"),
    "cycle through a stage": add(
        "stage { 'first': before => Stage['main'] }", "class { 'mysql::client': stage => 'first' }"
    ),
    # A direct relationship overrides the opposite automatic one, so each of these cycles has a third member.
    "cycle through a parent directory": add(
        "file { '/srv/app/config': ensure => file } ~> exec { 'make': } -> file { '/srv/app': ensure => directory }"
    ),
    "cycle through the owner of a file": add(
        "file { '/home/ingrid': ensure => directory, owner => 'ingrid', before => Class['profile::accounts'] }"
    ),
    "cycle through the group of a user": add("User['ingrid'] -> Package['tmux'] -> Group['ops']"),
    "cycle through the directory of an exec": add(
        "exec { 'make': cwd => '/srv/app' } ~> service { 'app': } -> file { '/srv/app': ensure => directory }"
    ),
    "cycle through an autorequire of a module": add(
        "file_line { 'umask': path => '/etc/profile', line => 'umask 027' } -> Package['tmux']",
        "file { '/etc/profile': require => Package['tmux'] }",
    ),
}

CORE_TYPES = {
    "unknown attribute of a core type": add("file { '/etc/issue': user => 'root' }"),
    "numeric mode": profile("accounts", "'0440'", "0440"),
    "mode as ls prints it": profile("accounts", "'0440'", "'r--r-----'"),
    "relative path": profile("accounts", "'/etc/sudoers.d", "'etc/sudoers.d"),
    "both content and source": profile("accounts", "'0440',", "'0440', content => '',"),
    "source that is not a URL": profile("accounts", "puppet:///modules/", ""),
    "template as a source": add("file { '/etc/issue': source => template('profile/motd.erb') }"),
    "duplicate path with a trailing slash": add("file { ['/srv/app', '/srv/app/']: ensure => directory }"),
    "ensure of a service": add("service { 'cron': ensure => present }"),
    "enable of a service": add("service { 'cron': enable => 'yes' }"),
    "ensure of a user": profile("accounts", "User { ensure => present", "User { ensure => enabled"),
    "groups joined with commas": add("user { 'deploy': groups => 'ops,dba' }"),
    "unknown provider": add("package { 'yarn': provider => 'npm' }"),
    "command without a path": Edit("manifests/site.pp", "Exec { path", "exec { 'sync': }\n# Exec { path"),
    "environment without a value": add("exec { 'make': environment => ['HOME'] }"),
    "timeout with a unit": add("exec { 'make': timeout => '10m' }"),
    "relative creates": add("exec { 'make': cwd => '/srv/app', creates => 'build/app' }"),
    "tidy with matches but no recurse": add("tidy { '/var/tmp': age => '1w', matches => '*.log' }"),
    "tag with a space": add("package { 'jq': tag => 'admin tools' }"),
}

MODULE_TYPES = {
    "network with a bad prefix": Edit("data/datacenters/ams.yaml", "0/24", "0/244", MYSQL),
    "network with three parts": Edit("data/datacenters/ams.yaml", ".0/24", "/24", MYSQL),
    "unknown attribute of a module's type": profile("allow", "dport ", "dports"),
    "firewall rule without a number": profile("allow", '"100 ${title}"', '"allow ${title}"'),
    "unlisted firewall action": profile("firewall", "action => 'drop'", "action => 'deny'"),
    "unlisted value in a list": profile("firewall", "'ESTABLISHED'", "'established'"),
    "firewall action as a jump": add("firewall { '200 dns': dport => 53, jump => 'ACCEPT' }"),
    "both action and jump": profile("firewall", "action => 'drop'", "action => 'drop', jump => 'LOG'"),
    "port without a protocol": profile("allow", "'tcp'", "'all'"),
    "chain without a table": add("firewallchain { 'INPUT': policy => drop }"),
    "file_line without a line": add("file_line { 'umask': path => '/etc/profile', match => '^umask' }"),
    "ini_setting with a relative path": add("ini_setting { 'port': path => 'app.ini', setting => 'port', value => 1 }"),
    "ensure of a module's type": add("file_line { 'umask': ensure => file, path => '/etc/profile', line => 'umask' }"),
    "fragment without content": add("concat::fragment { 'footer': target => '/etc/motd' }"),
    "MySQL user without a host": profile("mysql", "{ 'audit@localhost':", "{ 'audit':", MYSQL),
    "grant named unlike its table": profile("mysql", '"audit@localhost/${database}.*"', '"audit ${database}"', MYSQL),
    "PostgreSQL setting with a hyphen": Edit("data/roles/pg.yaml", "max_connections", "max-connections", POSTGRESQL),
}

TEMPLATES = {
    "missing template": profile("base", "profile/motd.erb", "profile/templates/motd.erb"),
    "missing file for file()": add("file { '/etc/issue': content => file('profile/issue') }"),
    "ERB without an end": Edit(ERB, "<% end -%>\n", ""),
    "ERB variable without @": Edit(ERB, "@role", "role"),
    "ERB method on nil": Edit(ERB, "@packages", "@tools"),
    "unknown ERB method": Edit(ERB, "upcase", "uppercase"),
    "ERB loop over a string": Edit(ERB, "@packages.sort", "@role"),
    "EPP without a closing brace": Edit(EPP, "<% } -%>\n", ""),
    "missing EPP argument": profile("job", "'job' => $title, ", ""),
    "unknown EPP argument": profile("job", "'job' => $title,", "'job' => $title, 'hour' => $hour,"),
    "ERB rendered as EPP": profile("base", "template(", "epp("),
}

DATA = {
    "YAML indentation": Edit(COMMON, "  kwame:", " kwame:"),
    "unquoted interpolation": Edit("data/datacenters/ams.yaml", "192.0.2.0/24", "%{facts.networking.ip}"),
    "misspelled required key": Edit(COMMON, "accounts::users", "accounts:users"),
    "lookup of a missing key": profile("ssh", "'profile::ssh::options'", "'profile::sshd::options'"),
    "quoted boolean": Edit("data/roles/bastion.yaml", "true", '"true"'),
    "number out of range": Edit(COMMON, "hour: 4", "hour: 24"),
    "unknown class in data": Edit(COMMON, "[profile::base]", "[profile::base, profile::monitoring]"),
    "unknown key for create_resources": Edit(COMMON, "hour: 4", "hours: 4"),
    "unknown key of a struct": Edit("data/applications.yaml", "aliases:", "alias:", WEB),
    "unknown merge strategy": Edit(COMMON, "packages: {merge: unique}", "packages: {merge: array}"),
    "recursive lookup": Edit(COMMON, "tmux]", "\"%{alias('profile::base::packages')}\"]"),
    "secret without convert_to": Edit(COMMON, "  profile::mysql::root_password: {convert_to: Sensitive}\n", "", MYSQL),
    "wrong data directory": Edit("hiera.yaml", "datadir: data", "datadir: hieradata"),
}

MISTAKES = COMPILATION | CYCLES | CORE_TYPES | MODULE_TYPES | TEMPLATES | DATA

# rspec-puppet passes these mistakes. The law counts those that Strata catches, but does not require it.
BEYOND_RSPEC = {
    "source without a file": profile("accounts", "profile/sudoers", "profile/files/sudoers"),
    "misspelled variable": profile("allow", "unless $public", "unless $pubilc"),
    "fragment without its target": profile("allow", "'/etc/motd'", "'/etc/mtod'"),
}

# These fail no host yet, so rspec-puppet passes them. The law requires that `diff` stops them.
WITHOUT_HOST = {
    "Puppetfile with an open quote": Edit("Puppetfile", new="moduledir 'vendor\nforge 'forge.example.com'\n"),
    "unknown resource type in an unused class": add("pakage { 'jq': }", to="mysql"),
    "unknown defined type in an unused class": add("profile::alow { 'db': ports => [3306] }", to="mysql"),
    "unknown data type in an unused class": add("assert_type(Strng, 'a')", to="mysql"),
    "unknown alias in an unused class": add("assert_type(Stdlib::Ports, 3306)", to="mysql"),
}

# Most of these resemble a mistake above.
HARMLESS = {
    "Puppetfile with a loop": Edit("Puppetfile", new="%w[ntp].each { |name| mod name, local: true }\n"),
    "known types in an unused class": add("file_line { 'a': path => assert_type(Stdlib::Unixpath, '/a') }", to="mysql"),
    "another package": Edit(COMMON, "tmux]", "tmux, jq]"),
    "reworded template": Edit(ERB, "these tools", "these <%= @packages.size %> tools"),
    "symbolic mode": profile("accounts", "'0440'", "'ug=r,o='"),
    "link target as ensure": add("file { '/etc/issue': ensure => '/etc/motd' }"),
    "reference by path": add(
        "file { 'app': ensure => directory, path => '/srv/app' }", "exec { 'make': require => File['/srv/app'] }"
    ),
    "order against an included class": add("Class['ntp'] -> Class['profile::base']"),
    "order against an automatic requirement": add("User['ingrid'] -> Group['ops']"),
    "source with a fallback": profile(
        "accounts",
        "'puppet:///modules/profile/sudoers'",
        "['puppet:///modules/profile/sudoers.local', 'puppet:///modules/profile/sudoers']",
    ),
    "rule that logs": add("firewall { '998 log': proto => 'all', jump => 'LOG', log_prefix => 'dropped ' }"),
}

PUPPET_7 = Edits(MISTAKES, BEYOND_RSPEC, HARMLESS)

# Puppet 7 only warns of these, or has what they need.
STRICT = {
    "misspelled variable": BEYOND_RSPEC["misspelled variable"],
    "variable of another branch": add("if $facts['is_virtual'] { $kind = 'guest' }", "$label = [$kind, $size]"),
    "variable that its class lacks": add("notify { 'servers': message => $ntp::server }"),
    "legacy fact": add("if $::osfamily == 'Debian' { package { 'jq': } }"),
    # rspec-puppet adds `fqdn`, `hostname` and `domain` by itself.
    "legacy fact in a string": add('notify { "This is ${operatingsystem}": }'),
    "legacy fact in data": Edit(COMMON, "ntp1.%{::datacenter}.example.com", "%{::ipaddress}"),
    "misspelled variable in data": Edit(COMMON, "ntp1.%{::datacenter}", "ntp1.%{::data_center}"),
    "misspelled variable in EPP": Edit(EPP, "<%= $command", "<%= $comand"),
    "misspelled variable of a scope in ERB": Edit(ERB, "@role", "scope['::roel']"),
    "string in a sum": add("$next = $facts['os']['release']['major'] + 1"),
    "repeated key in a branch for another system": add(
        "if $facts['kernel'] == 'windows' { $limits = { 'a' => $packages, 'a' => 2 } }"
    ),
    "data file with a list": Edit("data/datacenters/ams.yaml", "profile::network:", "-"),
    "function that stdlib has removed": add("validate_array($packages)"),
    "function that stdlib has deprecated": add("validate_legacy(Array, 'validate_array', $packages)"),
    "type that stdlib has removed": profile("allow", "Boolean $public", "Stdlib::Compat::Bool $public"),
    "attribute that a module has removed": profile("allow", "jump => ", "action => "),
}

# The current `firewall` has no `action`.
OF_OLD_FIREWALL = ["unlisted firewall action", "firewall action as a jump", "both action and jump"]
# It leaves these to its provider.
LEFT_TO_PROVIDER = {
    name: MISTAKES[name]
    for name in ["network with a bad prefix", "network with three parts", "port without a protocol"]
}

PUPPET_8 = Edits(
    {name: edit for name, edit in MISTAKES.items() if name not in [*OF_OLD_FIREWALL, *LEFT_TO_PROVIDER]} | STRICT,
    {name: edit for name, edit in BEYOND_RSPEC.items() if name not in STRICT} | LEFT_TO_PROVIDER,
    HARMLESS
    | {
        "legacy fact with a fallback": add("$family = pick($facts['osfamily'], $facts['os']['family'])"),
        "unset variable through getvar": add("$size = getvar('size', 1)"),
    },
)
