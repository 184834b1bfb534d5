# Compiles catalogs with Puppet. Each line of input is {"site", "environment", "host", "facts"}, and each
# line of output the resources of that catalog, or its error.
require 'json'
require 'puppet'
require 'tmpdir'

$stdout.sync = true
Dir.mktmpdir do |scratch|
  Puppet.initialize_settings(%w[confdir vardir codedir].flat_map { |name| ["--#{name}", scratch] })
  $stdin.each_line do |line|
    request = JSON.parse(line)
    Puppet[:hiera_config] = "#{request['site']}/hiera.yaml"
    loader = Puppet::Environments::Directories.new("#{request['site']}/environments", [])
    environment = Puppet.override(environments: loader) { loader.get!(request['environment']) }
    trusted = Puppet::Context::TrustedInformation.new('remote', request['host'], {})
    Puppet.override(environments: loader, current_environment: environment, trusted_information: trusted) do
      node = Puppet::Node.new(request['host'], environment: environment)
      node.fact_merge(Puppet::Node::Facts.new(request['host'], request['facts']))
      node.trusted_data = trusted.to_h
      resources = Puppet::Parser::Compiler.compile(node).to_data_hash['resources']
      puts JSON.generate('resources' => resources.map { |it| it.slice('type', 'title', 'parameters') })
    rescue Puppet::Error => e
      puts JSON.generate('error' => e.message)
    end
  end
end
