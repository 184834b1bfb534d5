# Compiles the hosts of a site that compare_specs.py has written, all in one process: `ruby judge.rb SITE < NAMES`.
# Each host has an environment of its own name. Each line of output is an answer in the form of a vector.
require 'timeout'

SECONDS_OF_A_HOST = 10

directory = ARGV.fetch(0)
# With an empty file of vectors, the recorder only sets up Puppet.
ARGV.replace([File::NULL])
load File.join(__dir__, '../../../conformance/catalog/record.rb')

def answer(directory, name)
  facts = JSON.parse(File.read("#{directory}/facts/#{name}.json"))
  site = Site.new("#{directory}/environments/#{name}", name: name)
  catalog = Timeout.timeout(SECONDS_OF_A_HOST) { site.compile(name, 'facts' => facts) }
  JSON.generate(catalog.merge('node' => name))
rescue StandardError, SystemStackError => e
  JSON.generate('node' => name, 'unfit' => e.class.name)
end

answers = $stdout.dup
answers.sync = true
$stdout.reopen(File::NULL) # a snippet may print

$stdin.readlines(chomp: true).each do |name|
  if Dir.glob('**/lib/puppet/type/*.rb', base: "#{directory}/environments/#{name}").empty?
    answers.puts answer(directory, name)
  else
    # A resource type in Ruby would stay defined for all later hosts.
    Process.wait(fork { answers.puts answer(directory, name) })
  end
end
