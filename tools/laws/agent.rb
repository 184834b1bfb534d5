# Compares what `strata lint --catalogs` says an agent refuses with what real Puppet refuses.
#
# Usage: agent.rb [--count N] [--seed N] [--modulepath DIRS] [--misses]
#
# Values: each type gets up to N declarations with random values. Strata may refuse only what Puppet refuses.
# Order: N hosts get random relationships. Both must find a cycle in the same ones.

require 'json'
require 'open3'
require 'optparse'
require 'puppet'
require 'tmpdir'

OPTIONS = { count: 100, seed: 1, modulepath: '/usr/share/puppet/modules' }
OptionParser.new do |parser|
  parser.on('--count N', Integer)
  parser.on('--seed N', Integer)
  parser.on('--modulepath DIRS')
  parser.on('--misses', 'List what only Puppet refuses')
end.parse!(into: OPTIONS)
srand(OPTIONS[:seed])

CORE = %w[exec file group notify package schedule service tidy user].freeze
TITLES = ['n%d', '/srv/n%d', '100 n%d', 'n%d@localhost', 'n%d@localhost/*.*', 'N%d:filter:IPv4', '%08d'].freeze
VALUES = [true, false, 0, 1, 7, 70, 644, -1, 1.5, '', 'word', 'two words', 'true', 'True', 'yes', 'absent', '5', '30',
          '0644', '0999', 'u=rw,go=r', '/bin/true', '"/bin/a b" c', 'a,b', 'A=b', 'a:b', '2w', '2 - 4', '2030-01-31',
          '192.0.2.1', 'https://example.com/a', 'ftp://example.com/a', [], ['word'], ['/a', '/b'], { 'a' => 'b' }].freeze

# Returns the messages of Strata's errors, each with its line in the manifest.
def strata_errors(lines, hosts)
  Dir.mktmpdir do |site|
    %w[facts manifests].each { |name| Dir.mkdir("#{site}/#{name}") }
    hosts.each { |host| File.write("#{site}/facts/#{host}.json", '{"kernel": "Linux"}') }
    File.write("#{site}/hiera.yaml", 'version: 5')
    File.write("#{site}/manifests/site.pp", lines.join("\n"))
    out, err, status = Open3.capture3('strata', 'lint', '--catalogs', '--select=failing-host', '--format=concise',
                                      '--modulepath', OPTIONS[:modulepath], chdir: site)
    abort err + out if ![0, 4].include?(status.exitstatus) || err.include?('do not compile')
    warn err if OPTIONS[:misses]
    out.scan(%r{^manifests/site\.pp:(\d+):\d+: (.*)}).to_h { |line, message| [line.to_i - 1, message] }
  end
end

def puppet_refusal(type, title, attributes)
  catalog = Puppet::Resource::Catalog.new('host', Puppet.lookup(:current_environment))
  catalog.add_resource(Puppet::Resource.new(type.name.to_s, title.dup, parameters: JSON.parse(attributes.to_json)))
  catalog.to_ral.tap(&:finalize).relationship_graph
  nil
rescue StandardError => e
  e.message
end

def values_for(type, name)
  listed = type.attrclass(name).value_collection&.values || []
  VALUES + listed.map(&:to_s)
end

# Starts from a declaration that Puppet takes, if it finds one, so that each change meets its own check.
def declarations_of(type)
  names = type.validproperties + type.parameters + %i[noop loglevel] - type.key_attributes - %i[tag alias]
  settings = names.flat_map { |name| [name].product(values_for(type, name)) }
  starts = (0...600).lazy.map { |attempt| [TITLES[attempt % TITLES.size], settings.sample((attempt / 7) % 6).to_h] }
  title, base = starts.find { |form, attributes| !puppet_refusal(type, form % 0, attributes) } || starts.first
  settings.sample(OPTIONS[:count]).each_with_index.map do |setting, number|
    more = number % 4 == 3 ? settings.sample(1) : []
    [type, title % number, base.merge([setting, *more].to_h)]
  end
end

def check_values
  files = OPTIONS[:modulepath].split(':').flat_map { |path| Dir["#{path}/*/lib/puppet/type/*.rb"] }
  types = (CORE + files.map { |file| File.basename(file, '.rb') }).filter_map { |name| Puppet::Type.type(name) }
  all = types.flat_map { |type| declarations_of(type) }
  lines = all.map { |type, title, attributes| "#{type.name} { '#{title}': * => #{attributes.transform_keys(&:to_s)} }" }
  found = strata_errors(lines, ['host'])
  refusals = all.map { |declaration| puppet_refusal(*declaration) }
  refused = all.each_index.select { |at| refusals[at] }
  (refused - found.keys).each { |at| puts "missed: #{lines[at]}: #{refusals[at].lines[0]}" } if OPTIONS[:misses]
  puts "#{all.size} declarations of #{types.size} types: Puppet refuses #{refused.size}, Strata #{found.size}"
  wrong = (found.keys - refused).map { |at| "only Strata refuses #{lines[at]}: #{found[at]}" }
  found.size * 2 < refused.size ? wrong + ['Strata misses more than half of the refusals'] : wrong
end

# Returns one line with three classes, a defined type and a node definition.
def random_code(host)
  resources = {
    "File['/a']" => "file { '/a': ensure => directory, owner => 'ann' }",
    "File['conf']" => "file { 'conf': path => '/a/b/c', group => 'staff' }",
    "User['ann']" => "user { 'ann': gid => 50 }",
    "Group['staff']" => "group { 'staff': gid => '50' }",
    "Exec['run']" => "exec { 'run': command => '/a/b/c --now', user => 'ann' }",
    "File_line['port']" => "file_line { 'port': path => '/a/b/c', line => 'port 80' }",
    "Notify['note']" => "notify { 'note': }"
  }
  classes = %w[a b c].map { |name| host + name }
  bodies = Array.new(5) { [] }
  resources.each_value { |declaration| bodies.sample << declaration }
  bodies[rand(3)] << "#{host}d { 'one': }"
  rand(2).times { bodies.sample << "#{%w[contain require].sample} #{classes.drop(1).sample}" }
  ends = resources.keys + classes.map { |name| "Class['#{name}']" } + ["#{host.capitalize}d['one']"]
  rand(3).times { bodies.sample << ends.sample(2).join([' -> ', ' ~> ', ' <- '].sample) }
  stage = ["Stage['main'] -> Stage['own']", "Stage['own'] -> Stage['main']"].sample
  bodies[4].unshift("stage { 'own': }; #{stage}; class { '#{classes[0]}': stage => #{%w[own main main].sample} }",
                    "include #{classes.join(', ')}")
  heads = classes.map { |name| "class #{name}" } + ["define #{host}d", "node '#{host}'"]
  heads.zip(bodies).map { |head, body| "#{head} { #{body.join('; ')} }" }.join(' ')
end

def check_order(hosts, lines)
  found = strata_errors(lines, hosts)
  cyclic = hosts.each_index.select do |at|
    node = Puppet::Node.new(hosts[at], environment: Puppet.lookup(:current_environment))
    Puppet::Parser::Compiler.compile(node).to_ral.relationship_graph.find_cycles_in_graph.any?
  end
  puts "#{hosts.size} hosts: Puppet finds a cycle in #{cyclic.size}, Strata in #{found.size}"
  ((found.keys - cyclic) + (cyclic - found.keys)).map { |at| "#{found[at] || 'missed a cycle'} in #{lines[at]}" }
end

faults = Dir.mktmpdir do |scratch|
  Puppet.initialize_settings(%w[confdir codedir vardir logdir rundir].map { |name| "--#{name}=#{scratch}" })
  hosts = Array.new(OPTIONS[:count]) { |number| "h#{number}" }
  lines = hosts.map { |host| random_code(host) }
  Puppet[:code] = lines.join("\n")
  environment = Puppet::Node::Environment.create(:production, OPTIONS[:modulepath].split(':'))
  environment.each_plugin_directory { |directory| $LOAD_PATH << directory }
  Puppet.override(current_environment: environment, environments: Puppet::Environments::Static.new(environment)) do
    check_order(hosts, lines) + Puppet.override(loaders: Puppet::Pops::Loaders.new(environment, true)) { check_values }
  end
end
$stdout.flush
abort faults.join("\n") unless faults.empty?
