# Stands in for the matchers and mocks of mspec. spec.py takes only the definitions that an example names.
# It sets DETAILS in a second run, because an `inspect` that is opaque would hide a failure.

class Unmet < Exception
  def self.unless(holds, what, *values)
    raise self, (DETAILS ? "#{what}: #{values.inspect}" : what) unless holds
  end
end

class Expectation < BasicObject
  def initialize(actual, wanted)
    @actual = actual
    @wanted = wanted
  end

  def __check(matcher)
    return self unless matcher

    holds, *seen = matcher.call(@actual)
    ::Unmet.unless(!!holds == @wanted, 'matcher', *(seen.empty? ? [@actual] : seen))
  end

  def ==(other) = method_missing(:==, other)
  def !=(other) = method_missing(:!=, other)
  def equal?(other) = method_missing(:equal?, other)

  def method_missing(name, *arguments, &block)
    ::Unmet.unless(!!@actual.__send__(name, *arguments, &block) == @wanted, name.to_s, @actual, *arguments)
  end
end

class Stub
  ALL = []

  def initialize(object, name, least, most)
    @object, @name, @least, @most = object, name, least, most
    @calls = 0
    @results = []
    @yields = []
    ALL << self
    object.define_singleton_method(name) do |*arguments, &block|
      stub = ALL.find { |it| it.takes?(object, name, arguments) }
      next super(*arguments) if !stub && name == :respond_to?

      Unmet.unless(stub, "arguments of #{name}", arguments)
      stub.answer(block)
    end
  end

  def takes?(object, name, arguments) = @object.equal?(object) && @name == name && (!@arguments || @arguments == arguments)
  def number(count) = { once: 1, twice: 2 }.fetch(count, count)
  def between(least, most) = tap { @least, @most = number(least), number(most) }
  def exactly(count) = between(count, count)
  def at_least(count) = between(count, nil)
  def at_most(count) = between(0, count)
  def once = exactly(1)
  def twice = exactly(2)
  def any_number_of_times = at_least(0)
  def times = self
  def with(*arguments) = tap { @arguments = arguments == [:no_args] ? [] : arguments }
  def and_raise(*error) = tap { @error = error }
  def and_yield(*values) = tap { @yields << values }
  def verify = Unmet.unless(@calls >= @least && @calls <= (@most || @calls), "calls of #{@name}", @calls)

  def and_return(*results)
    @results = results
    @most && @most < results.size ? exactly(results.size) : self
  end

  def answer(block)
    @calls += 1
    @yields.each { |values| block.call(*values) }
    raise(*@error) if @error

    @results.size > 1 ? @results.shift : @results[0]
  end
end

class Object
  def should(matcher = nil) = Expectation.new(self, true).__check(matcher)
  def should_not(matcher = nil) = Expectation.new(self, false).__check(matcher)
  def should_receive(name) = Stub.new(self, name.to_sym, 1, 1)
  def should_not_receive(name) = Stub.new(self, name.to_sym, 0, 0)
  def stub!(name) = Stub.new(self, name.to_sym, 0, nil)
end

class MockObject; end
class NumericMockObject < Numeric; end

class ScratchPad
  def self.record(value) = @value = value
  def self.clear = record(nil)
  def self.recorded = @value
  def self.<<(value) = @value << value
end

def mock(*) = MockObject.new
def mock_numeric(*) = NumericMockObject.new
def mock_int(number) = mock.tap { |it| it.define_singleton_method(:to_int) { number.to_int } }

def raise_error(type = Exception, message = nil, &check)
  lambda do |code|
    [false, code.call]
  rescue Exception => e
    raise unless type === e

    check&.call(e)
    [message.nil? || message === e.message, e]
  end
end

def be_computed_by(name, *last)
  lambda do |rows|
    wrong = rows.reject { |receiver, *first, result| receiver.send(name, *first, *last) == result }
    [wrong.empty?, wrong]
  end
end

def equal(other) = ->(it) { it.equal?(other) }
def eql(other) = ->(it) { [it.eql?(other), it, other] }
def be_nil = equal(nil)
def be_true = equal(true)
def be_false = equal(false)
def be_true_or_false = ->(it) { it == true || it == false }
def be_empty = ->(it) { it.empty? }
def be_nan = ->(it) { it.nan? }
def be_positive_infinity = eql(infinity_value)
def be_negative_infinity = eql(-infinity_value)
def be_positive_zero = ->(it) { it.to_s == '0.0' }
def be_negative_zero = ->(it) { it.to_s == '-0.0' }
def be_close(other, tolerance) = ->(it) { it == other || (it - other).abs <= tolerance }
def be_an_instance_of(type) = ->(it) { it.instance_of?(type) }
def be_kind_of(type) = ->(it) { it.is_a?(type) }
def be_ancestor_of(type) = ->(it) { type <= it }
def include(*parts) = ->(it) { parts.all? { |part| it.include?(part) } }
def respond_to(name) = ->(it) { it.respond_to?(name) }
def match_yaml(text) = ->(it) { [it, text].map { |one| one.gsub(/ +$|^\.\.\.\n/, '') }.uniq.size == 1 }
def listed_in(list, name, *options) = ->(it) { it.send(list, *options).include?(name.to_sym) }
def have_constant(*arguments) = listed_in(:constants, *arguments)
def have_method(*arguments) = listed_in(:methods, *arguments)
def have_instance_variable(*arguments) = listed_in(:instance_variables, *arguments)
def have_instance_method(*arguments) = listed_in(:instance_methods, *arguments)
def have_public_instance_method(*arguments) = listed_in(:public_instance_methods, *arguments)
def have_protected_instance_method(*arguments) = listed_in(:protected_instance_methods, *arguments)
def have_private_instance_method(*arguments) = listed_in(:private_instance_methods, *arguments)

TOLERANCE = 0.00003
def flunk(*) = Unmet.unless(false, 'flunk')
def suppress_warning = yield
def suppress_keyword_warning = yield
def nan_value = 0.0 / 0
def infinity_value = 1.0 / 0
def bignum_value(more = 0) = 2**64 + more
def fixnum_max = 2**62 - 1
def fixnum_min = -2**62
def max_long = 2**63 - 1
def min_long = -2**63
