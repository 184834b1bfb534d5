# Records the code that Puppet's own specs parse, evaluate or compile. If a spec calls a function or a type from Ruby,
# this writes the call as Puppet code. Load it with `rspec --require`.
require 'tmpdir'
require_relative 'snippets'

module PuppetHook
  # Specs write their environments below this directory.
  SCRATCH = Dir.tmpdir

  class << self
    # Runs `record` only if the spec itself made the call, and not Puppet on behalf of an earlier one.
    def outermost(record)
      return yield if @is_inside

      begin
        @is_inside = true
        record.call
        yield
      ensure
        @is_inside = false
      end
    end

    def add(&code)
      -> { Snippets.add(&code) }
    end

    # Code that sets the variables which the spec has set from Ruby.
    def assignments(scope)
      return '' unless scope.is_a?(Puppet::Parser::Scope)

      variables = scope.to_hash.except('facts', 'trusted', 'server_facts', 'environment', 'module_name', 'name', 'title')
      variables.filter_map do |name, value|
        "$#{name} = #{Snippets.literal(value)};\n" if name.match?(/\A[a-z_]\w*\z/)
      rescue Snippets::NoLiteral
        nil
      end.join
    end

    def environment_files(environment)
      directories = environment.modulepath.to_h { |it| [it, 'modules/'] }
      directories[environment.configuration&.path_to_env] = ''
      files = {}
      directories.each do |directory, prefix|
        next unless directory&.start_with?(SCRATCH, PuppetSpec::FIXTURE_DIR)

        Dir.glob('**/*', File::FNM_DOTMATCH, base: directory).each do |name|
          path = File.join(directory, name)
          files[prefix + name] = IO.read(path, encoding: 'UTF-8') if File.file?(path)
        end
      end
      files
    end
  end

  module Lexer
    def lex_string(code, *)
      PuppetHook.outermost(PuppetHook.add { code }) { super }
    end
  end

  module Parser
    def parse_string(code, *)
      is_template = is_a?(Puppet::Pops::Parser::EppParser)
      PuppetHook.outermost(PuppetHook.add { is_template ? Snippets.call('inline_epp', [code]) : code }) { super }
    end
  end

  module Evaluator
    def evaluate_string(scope, code, *)
      PuppetHook.outermost(-> { Snippets.add(setup: PuppetHook.assignments(scope)) { code } }) { super }
    end

    def evaluate(*)
      PuppetHook.outermost(-> {}) { super }
    end
  end

  module Compiler
    def compile(*)
      record = lambda do
        files = PuppetHook.environment_files(environment)
        setup = PuppetHook.assignments(topscope)
        facts = node.parameters.except('environment').merge(node.facts&.values || {})
        Snippets.add(setup: setup, files: files, facts: facts) { Puppet[:code] unless Puppet[:code].to_s.empty? }
      end
      PuppetHook.outermost(record) { super }
    end
  end

  module Function
    def call(scope, *arguments, &block)
      # A block in Ruby has no form in Puppet code.
      record = block ? -> {} : PuppetHook.add { Snippets.call(self.class.name, arguments) }
      PuppetHook.outermost(record) { super }
    end
  end

  # Functions of the older API are methods of the scope.
  module LegacyFunctions
    def newfunction(name, options = {}, &body)
      super(name, options) do |arguments|
        PuppetHook.outermost(PuppetHook.add { Snippets.call(name, arguments) }) do
          PuppetHook.as_method(body).bind_call(self, arguments)
        end
      end
    end
  end

  # The body of a function may use `return`, which only a method allows.
  def self.as_method(body)
    Module.new { define_method(:body, &body) }.instance_method(:body)
  end

  module Type
    def assignable?(other, *)
      PuppetHook.outermost(PuppetHook.add { "#{self} >= #{Snippets.literal(other)}" }) { super }
    end
  end

  module TypeCalculator
    def instance?(type, value)
      PuppetHook.outermost(PuppetHook.add { "#{Snippets.literal(value)} =~ #{Snippets.literal(type)}" }) { super }
    end

    def infer_set(value)
      PuppetHook.outermost(PuppetHook.add { Snippets.call('type', [value]) }) { super }
    end
  end

  module StringConverter
    def convert(*arguments)
      PuppetHook.outermost(PuppetHook.add { Snippets.call('String', arguments) }) { super }
    end
  end
end

Puppet::Pops::Parser::Lexer2.prepend(PuppetHook::Lexer)
Puppet::Pops::Parser::Parser.prepend(PuppetHook::Parser)
Puppet::Pops::Parser::EvaluatingParser.prepend(PuppetHook::Evaluator)
Puppet::Parser::Compiler.prepend(PuppetHook::Compiler)
Puppet::Pops::Functions::Function.prepend(PuppetHook::Function)
Puppet::Parser::Functions.singleton_class.prepend(PuppetHook::LegacyFunctions)
Puppet::Pops::Types::PAnyType.prepend(PuppetHook::Type)
Puppet::Pops::Types::TypeCalculator.prepend(PuppetHook::TypeCalculator)
Puppet::Pops::Types::StringConverter.prepend(PuppetHook::StringConverter)
