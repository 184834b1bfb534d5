# The interface that Puppet gives to resource types, as far as they need it to check a resource.
#
# The base classes come from `interpreter.rs`, where a method that is not defined here is an obstacle.
# `Strata.attempt` stops an obstacle and returns false. An obstacle makes the instance variables of
# each object on its way opaque, so a class keeps its definition in a closure.

module Strata
  # These describe a type or write to the log.
  module Silent
    %i[desc doc= docs debug info notice warning err feature sensitive apply_to_all apply_to_device
       apply_to_host providify].each { |name| define_method(name) { |*| nil } }
  end

  module Failing
    def fail(*parts)
      kind = parts.first.is_a?(Class) ? parts.shift : Puppet::Error
      raise kind, parts.first.to_s
    end
    alias devfail fail

    def absolute_path?(*arguments) = Puppet::Util.absolute_path?(*arguments)
    def provider = Strata.unknown('the provider')
    def catalog = Strata.unknown('the catalog')
  end

  def self.boolean(value)
    word = value.to_s.downcase
    raise 'expected `true` or `false`' unless %w[true false yes no].include?(word)

    %w[true yes].include?(word)
  end

  # The body of a provider runs only for its constants.
  class Provider
    def self.method_missing(*) = Strata.unknown('the provider')
    def self.method(*) = Strata.unknown('the provider')
  end

  TYPES = {}
end

module Puppet
  extend Strata::Silent

  def self.version = Strata.version
  def self.features = Util::Platform
  def self.deprecation_warning(*) = nil

  module Util
    def self.absolute_path?(path, system = nil)
      Strata.absolute?(path, system ? system == :windows : Strata.windows?)
    end

    module Platform
      def self.windows? = Strata.windows?
      def self.microsoft_windows? = Strata.windows?
      def self.posix? = !Strata.windows?
    end
  end

  class Parameter
    extend Strata::Silent
    include Strata::Silent
    include Strata::Failing

    class << self
      def inherited(child)
        definition = { words: {}, patterns: [], has_default: self != Parameter && self.definition[:has_default] }
        child.define_singleton_method(:definition) { definition }
      end

      def initvars = nil
      def name = definition[:name]
      def isnamevar = definition[:namevar] = true
      def isrequired = nil
      def array_matching=(kind)
        definition[:array_matching] = kind
      end

      def validate(&block) = define_method(:unsafe_validate, &block)
      def munge(&block) = define_method(:unsafe_munge, &block)
      def unmunge(&block) = define_method(:unmunge, &block)
      def nodefault = defaultto(nil)

      def defaultto(value = nil, &block)
        definition[:has_default] = true
        define_method(:default, &(block || proc { value }))
      end

      def newvalues(*values) = values.each { |value| newvalue(value) }
      def aliasvalue(word, original) = definition[:words][word.to_s] = definition[:words][original.to_s]

      def newvalue(value, *)
        return definition[:patterns] << value if value.is_a?(Regexp)

        definition[:words][value.to_s] = value == '' ? value : value.to_s.to_sym
      end
    end

    attr_reader :resource

    def attach(resource)
      @resource = resource
      self
    end

    def name = self.class.name
    def to_s = name.to_s
    def default = nil
    def validate(value) = unsafe_validate(value)
    def munge(value) = unsafe_munge(value)
    def unmunge(value) = value
    def value = @value.nil? ? nil : unmunge(@value)

    def value=(value)
      strata_validate(value)
      @value = munge(value)
    end

    # A check that cannot finish leaves the value as it is.
    def strata_validate(value)
      owner = @resource
      Strata.attempt { validate(value) } or Strata.give_up_if_attributes_set_others
      @resource = owner
    end

    def unsafe_munge(value)
      words = self.class.definition[:words]
      words.empty? ? value : words.fetch(value.to_s, value)
    end

    def unsafe_validate(value)
      words, patterns = self.class.definition.values_at(:words, :patterns)
      return if words.empty? && patterns.empty?
      return if words.key?(value.to_s) || patterns.any? { |pattern| pattern.match?(value.to_s) }

      choices = words.keys.map { |word| "`#{word}`" } + patterns.map(&:inspect)
      raise ArgumentError, "it must be #{'one of ' if choices.size > 1}#{choices.join(', ')}"
    end

    class Boolean < Parameter
      def self.initvars = newvalues(:true, :false, :yes, :no)
      def unsafe_munge(value) = Strata.boolean(value)
    end

    class Path < Parameter
      def self.accept_arrays(*) = nil

      def unsafe_validate(paths)
        raise 'it must be an absolute path' unless Array(paths).all? { |path| absolute_path?(path) }
      end
    end
  end

  class Property < Parameter
    attr_reader :shouldorig

    def match_all? = self.class.definition[:array_matching].to_s == 'all'
    def value = should

    def value=(values)
      self.should = values
    end

    def should
      return nil if @should.nil?

      match_all? ? @should.map { |value| unmunge(value) } : unmunge(@should[0])
    end

    def should=(values)
      @shouldorig = values = values.is_a?(Array) ? values : [values]
      values.each { |value| strata_validate(value) }
      @should = values.map { |value| munge(value) }
    end

    class Ensure < Property
      def self.defaultvalues
        newvalues(:present, :absent)
        defaultto { :present if @resource.managed? }
      end
    end

    class Boolean < Property
      def unsafe_munge(value) = Strata.boolean(value)
    end

    # What these stand for depends on the host's state.
    class List < Property
      def should = Strata.unknown('the state of the host')
    end
    OrderedList = KeyValue = List
  end

  class Type
    extend Strata::Silent
    include Strata::Silent
    include Strata::Failing

    module File
      Owner = Group = Property

      class Mode < Property
        def unsafe_validate(mode) = Strata.check_mode(mode)
        def unsafe_munge(_) = Strata.unknown('a mode')
      end
    end

    class << self
      def type(name) = Strata::TYPES[name.to_sym] || Strata.unknown('another type')

      def newtype(name, options = {}, &body)
        Strata.unknown('a parent type').new if options[:parent]
        type = Strata::TYPES[name.to_sym] = Class.new(Type)
        definition = { name: name.to_sym, attributes: {}, relations: {}, data_types: {}, features: [] }
        type.define_singleton_method(:definition) { definition }
        type.class_eval(&body) if body
        acts = Strata.attempt { %i[exists? create destroy].all? { |it| type.method_defined?(it) } }
        type.ensurable if acts && !type.attrclass(:ensure)
        type
      end

      def name = definition[:name]
      def provide(*, &body) = Strata.attempt { Class.new(Strata::Provider).class_eval(&body) }
      def provider(*) = Strata.unknown('the provider')
      alias defaultprovider provider
      def feature(name, *) = definition[:features] << name.to_sym
      def attrclass(name) = definition[:attributes][name]
      def validate(&block) = define_method(:validate, &block)
      def isomorphic? = defined?(@isomorphic) ? @isomorphic : true
      def newproperty(name, options = {}, &body) = newparam(name, { parent: Property }.merge(options), &body)
      def ensurable(&body) = newproperty(:ensure, parent: Property::Ensure, &(body || proc { defaultvalues }))

      def newparam(name, options = {}, &body)
        name = name.to_sym
        attribute = definition[:attributes][name] = Class.new(options[:parent] || Parameter)
        attribute.definition.merge!(options, { name: name })
        attribute.initvars
        is_loaded = body.nil? || Strata.attempt { attribute.class_eval(&body) }
        attribute.defaultto { Strata.unknown("`#{name}`") } unless is_loaded
        # A provider ignores the attribute unless it has each feature, and the type declares that.
        features = Array(options[:required_features])
        is_supported = features.all? { |it| definition[:features].include?(it.to_sym) && Strata.feature?(it) }
        attribute.definition[:unknown] = !is_loaded || !is_supported
        define_method("#{name}?") { true if [true, :true].include?(self[name]) } if options[:boolean]
        attribute
      end

      %i[require subscribe before notify].each do |kind|
        define_method("auto#{kind}") { |type, &block| definition[:relations][[kind, type]] = block }
      end

      def key_attributes
        definition[:keys] ||= definition[:attributes].keys.select do |name|
          attribute = attrclass(name)
          !(attribute <= Property) && (name == :name || attribute.definition[:namevar])
        end
      end

      def title_patterns = [[/(.*)/m, [key_attributes.take(1)]]]

      # The order in which the agent sets them. A check sees only the earlier ones.
      def allattrs
        definition[:order] ||= begin
          names = definition[:attributes].keys
          properties = names.select { |name| attrclass(name) <= Property }
          key_attributes | (properties & [:ensure]) | properties | names
        end
      end

      # A type can have over a hundred attributes, and few of them have a default.
      def attributes_with_defaults
        return allattrs if Strata.defines_defaults_by_hand?

        definition[:with_defaults] ||= allattrs.select { |name| attrclass(name).definition[:has_default] }
      end

      # Returns the attributes of a declaration, with those that its title stands for.
      def with_title(title, given)
        given[key_attributes[0]] = given.delete(:name) if given.key?(:name) && key_attributes.size == 1
        title_patterns.each do |pattern, targets|
          match = pattern.match(title) or next
          parts = targets.zip(match.captures).to_h do |(name, convert), text|
            [name, convert ? convert.call(text) : text]
          end
          return parts.compact.merge(given)
        end
        raise 'the title has none of the forms that the type takes'
      end

      # Tells Strata the name and the requirements of a resource, or raises its first error.
      def check_declaration(title, given)
        given = with_title(title, given)
        Strata.attempt { Strata.name_is(given.values_at(*key_attributes)) } if isomorphic?
        definition[:declaration] = [title, given]
        resource = new(Strata.unknown('the declaration'))
        definition[:relations].each do |(kind, type), block|
          resource.strata_attempt do
            names = resource.instance_eval(&block)
            (names.is_a?(Array) ? names : [names]).each { |it| Strata.relate(kind, type, it.to_s) if it }
          end
        end
      end
    end

    attr_reader :title, :parameters, :original_parameters

    def initialize(*)
      @title, given = self.class.definition[:declaration]
      @original_parameters = given.except(name_var)
      @provider = provider
      @catalog = catalog
      @parameters = {}
      (self.class.allattrs & given.keys).each { |name| strata_step(name) { self[name] = given[name] } }
      (self.class.attributes_with_defaults - given.keys).each do |name|
        next if @parameters.key?(name)

        strata_step(name) do
          default = self.class.attrclass(name).new.attach(self).default
          self[name] = default unless default.nil?
        end
      end
      Strata.now_at(nil)
      strata_attempt { validate }
    end

    def strata_step(name, &block)
      Strata.now_at(name)
      return if strata_attempt(&block)

      Strata.give_up_if_attributes_set_others
      @parameters[name] = Strata.unknown("`#{name}`")
    end

    def strata_attempt(&block)
      state = [@title, @parameters, @original_parameters]
      has_finished = Strata.attempt(&block)
      @title, @parameters, @original_parameters = state
      has_finished
    end

    def validate = nil
    def name = self[:name]
    def ref = "#{self.class.name.to_s.capitalize}[#{title}]"
    alias to_s ref
    def name_var = self.class.key_attributes.size == 1 && self.class.key_attributes[0]
    def parameter(name) = @parameters[name.to_sym]
    def property(name) = parameter(name).is_a?(Property) ? parameter(name) : nil
    def should(name) = property(name)&.should
    def delete(name) = @parameters.delete(name.to_sym)
    def managed? = @parameters.values.any? { |it| it.is_a?(Property) && it.should }

    # A type may replace one of these two, and the other must not notice.
    def value(name) = strata_value(name.to_sym)
    def [](name) = strata_value((name.to_sym == :name && name_var) || name.to_sym)

    def strata_value(name)
      return Strata.unknown("`#{name}`") unless self.class.attrclass(name) && name != :provider

      @parameters[name]&.value
    end

    def []=(name, value)
      name = name.to_sym
      name = name_var || name if name == :name
      attribute = self.class.attrclass(name)
      attribute = Strata.unknown("`#{name}`") if attribute.nil? || attribute.definition[:unknown]
      (@parameters[name] ||= attribute.new.attach(self)).value = value
    end
  end

  module ResourceApi
    def self.register_type(description)
      Type.newtype(description[:name]) do
        # Such a provider may change a value before it is checked.
        is_raw = !Array(description[:features]).include?('canonicalize')
        description[:attributes].each do |name, options|
          newparam(name, namevar: (options[:behaviour] || options[:behavior]) == :namevar)
          definition[:data_types][name] = options[:type] if is_raw
        end
        newparam(:rsapi_custom_insync_trigger)
        @isomorphic = false if description[:title_patterns]
        %i[autorequire autosubscribe autobefore autonotify].each do |kind|
          description[kind]&.each do |type, names|
            send(kind, type) { Array(names).map { |it| it.start_with?('$') ? self[it[1..]] : it } }
          end
        end
      end
    end
  end
end
