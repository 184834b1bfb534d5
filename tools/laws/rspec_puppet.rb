# Checks hosts with rspec-puppet's `compile.with_all_deps`.
#
#   ruby rspec_puppet.rb SITE
#
# Each line of input names a host in SITE/facts. The answer is a line of JSON: the failure, or null.
# Each example reads the manifests, templates and data again, so they may change between lines.
require 'json'
require 'facter'

Encoding.default_external = Encoding::UTF_8
SITE = File.realpath(ARGV.fetch(0))

# Providers ask Facter about this machine. They get the facts of the host, so Facter probes nothing.
module HostFacts
  Fact = Struct.new(:value, :flush)

  class << self
    attr_accessor :current
  end
  self.current = { 'kernel' => 'Linux' }

  def value(name) = HostFacts.current.dig(*name.to_s.split('.'))
  def fact(name) = Fact.new(value(name))
  def to_hash(*) = HostFacts.current
  def add(*) = nil
  def clear = nil
  alias core_value value
  alias [] fact
  alias resolve to_hash
end
Facter.singleton_class.prepend(HostFacts)

require 'rspec-puppet'

RSpec.configure do |config|
  directories = File.read("#{SITE}/environment.conf")[/^modulepath = (.*)/, 1].split(':')
  config.module_path = directories.map { |directory| File.expand_path(directory, SITE) }.join(':')
  config.manifest = "#{SITE}/manifests"
  config.hiera_config = "#{SITE}/hiera.yaml"
  config.setup_fixtures = false
end

answers = $stdout.dup
answers.sync = true
$stdout.reopen(File::NULL)

$stdin.each_line(chomp: true).with_index do |host, number|
  HostFacts.current = JSON.parse(File.read("#{SITE}/facts/#{host}.json"))
  group = RSpec.describe(host, type: :host) do
    let(:facts) { HostFacts.current }
    # rspec-puppet caches catalogs, and uses this value only as a part of the cache key.
    let(:hiera_data) { number }

    it { is_expected.to compile.with_all_deps }
  end
  group.run(RSpec.configuration.reporter)
  answers.puts JSON.generate(group.examples.first.exception&.message&.scrub)
  # Each example appends the modules again, which would slow down the later ones.
  $LOAD_PATH.uniq!
end
