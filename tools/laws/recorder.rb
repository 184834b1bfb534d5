# Runs conformance/catalog/record.rb once for each line of input, which has its arguments as JSON.
# Loading Puppet takes seconds, so each run is a fork. It answers with `true` or `false`.
require 'json'
require 'facter'
require 'puppet'

$stdout.sync = true
$stdin.each_line do |line|
  child = fork do
    $stdout.reopen(File::NULL)
    $stderr.reopen(File::NULL)
    ARGV.replace(JSON.parse(line))
    load File.join(__dir__, '../../conformance/catalog/record.rb')
  end
  puts Process.wait2(child).last.success?
end
