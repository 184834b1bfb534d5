# Records the function calls and the values of type aliases in stdlib's specs, as Puppet code. Load it with
# `rspec --require`. Nothing is evaluated here, so it does not matter whether an example passes.
require 'rspec-puppet'
require_relative 'snippets'

module StdlibHook
  # Stands in for the function or the type alias that a spec describes.
  Subject = Struct.new(:func_name, :setup) do
    def execute(*arguments)
      Snippets.add(setup: setup, stdlib: true) { Snippets.call(func_name, arguments) } unless block_given?
    end

    def match(value)
      Snippets.add(setup: setup, stdlib: true) { "#{Snippets.literal(value)} =~ #{func_name}" }
    end
  end

  module Example
    def subject
      setup = respond_to?(:pre_condition) ? [*pre_condition, ''].join("\n") : ''
      Subject.new(self.class.top_level_description, setup)
    end
  end

  # Both matchers always pass, so that an example reaches its later expectations.
  module Run
    def matches?(subject)
      subject.execute(*@params, &@block)
      true
    end
    alias does_not_match? matches?
  end

  module AllowValue
    def matches?(subject)
      @values.each { |it| subject.match(it) }
      true
    end
    alias does_not_match? matches?
  end
end

RSpec::Puppet::FunctionExampleGroup.prepend(StdlibHook::Example)
RSpec::Puppet::TypeAliasExampleGroup.prepend(StdlibHook::Example)
RSpec::Puppet::FunctionMatchers::Run.prepend(StdlibHook::Run)
RSpec::Puppet::TypeAliasMatchers::AllowValue.prepend(StdlibHook::AllowValue)

# The module's own helper needs gems that only serve to evaluate.
$LOADED_FEATURES << File.expand_path('spec/spec_helper.rb')
require File.expand_path('spec/spec_helper_local.rb')
