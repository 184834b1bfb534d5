# Collects snippets for both hooks, and appends them to the file `$SNIPPETS` when rspec ends.
#
# Each line has `spec` (the example's location), `files` (path => text, in an environment), `facts` and `stdlib`.
require 'json'
require 'puppet'

module Snippets
  Types = Puppet::Pops::Types
  Model = Puppet::Pops::Model
  MAIN = 'manifests/site.pp'.freeze
  ALL = {}

  # Puppet code cannot express the value, for example a mock or a symbol.
  class NoLiteral < StandardError; end

  module_function

  # Records the code that the block returns. `setup` is code that runs before it.
  def add(setup: '', files: {}, facts: {}, stdlib: false)
    example = RSpec.current_example or return
    snippet = { setup: setup, code: yield&.dup, files: files, facts: facts, stdlib: stdlib }
    ALL[snippet] ||= example.location
  rescue NoLiteral
    nil
  end

  def call(name, arguments)
    "#{name}(#{list(arguments)})"
  end

  def list(values)
    values.map { |it| literal(it) }.join(', ')
  end

  def literal(value, depth = 0)
    raise NoLiteral if depth > 20 # a value that contains itself

    case value
    when nil, :undef then 'undef'
    when :default then 'default'
    when true, false, Integer then value.to_s
    when Float then value.finite? ? value.to_s.sub('e+', 'e') : raise(NoLiteral)
    when String then quoted(value)
    when Regexp then "Regexp(#{quoted(value.source)})"
    when Array then "[#{value.map { |it| literal(it, depth + 1) }.join(', ')}]"
    when Hash then "{#{value.map { |pair| pair.map { |it| literal(it, depth + 1) }.join(' => ') }.join(', ')}}"
    when Types::PSensitiveType::Sensitive then call('Sensitive', [value.unwrap])
    when Types::PBinaryType::Binary then call('Binary', [value.to_s])
    when Puppet::Pops::Time::Timestamp then call('Timestamp', [value.to_s])
    when Puppet::Pops::Time::Timespan then call('Timespan', [value.to_f])
    when SemanticPuppet::Version then call('SemVer', [value.to_s])
    when SemanticPuppet::VersionRange then call('SemVerRange', [value.to_s])
    when Types::PAnyType then value.to_s
    else raise NoLiteral
    end
  end

  def quoted(string)
    text = string.dup.force_encoding(Encoding::UTF_8)
    raise NoLiteral unless text.valid_encoding?

    escaped = text.gsub(/["$\\]/) { |it| "\\#{it}" }.gsub(/[[:cntrl:]]/) { |it| format('\u{%x}', it.ord) }
    "\"#{escaped}\""
  end

  # A catalog does not show the value of the last expression, so this assigns it to `$result`.
  # Invalid code stays as it is.
  def with_result(code)
    program = parse(code) or return code
    candidate = "$result = if true { #{code}\n}"
    unless program.definitions.empty?
      # Definitions must stay at the top level.
      last = program.body.is_a?(Model::BlockExpression) ? program.body.statements.last : program.body
      return code if last.is_a?(Model::Definition)

      candidate = "#{code.byteslice(0, last.offset)}$result = #{code.byteslice(last.offset..)}"
    end
    parse(candidate) ? candidate : code
  end

  def parse(code)
    Puppet::Pops::Parser::EvaluatingParser.new.parse_string(code)
  rescue StandardError
    nil
  end

  def write(path)
    Puppet::Util::Log.close_all
    File.open(path, 'a') do |out|
      ALL.each do |snippet, spec|
        files = snippet[:files]
        files = files.merge(MAIN => snippet[:setup] + with_result(snippet[:code])) if snippet[:code]
        out.puts JSON.generate(spec: spec, files: files, **snippet.slice(:facts, :stdlib))
      rescue JSON::JSONError, EncodingError
        next # not UTF-8
      end
    end
  end
end

at_exit { Snippets.write(ENV.fetch('SNIPPETS')) }
