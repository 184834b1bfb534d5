# Lists the methods that real Ruby has in the classes of strata-ruby, with all that Puppet adds to them.
#
#     ruby tools/laws/ruby/inventory.rb >crates/strata-ruby/src/classes/inventory.txt

%w[
  base64 cgi csv date deep_merge digest erb ipaddr json open-uri openssl ostruct pathname pp puppet set shellwords
  stringio strscan time uri yaml zlib
].each { |library| require library }

source = Dir[File.expand_path('../../../crates/strata-ruby/src/**/*.rs', __dir__)].map { |path| File.read(path, encoding: 'UTF-8') }.join
names = source.scan(/(?:Builtin::class|Builtin::module|[ :]error)\(\s*"([A-Z][\w:]*)"/).flatten.uniq.sort
known = names.map { |name| Object.const_get(name) }

names.zip(known) do |name, type|
  # A method of an ancestor that Strata does not know counts for the first class that has it.
  above = (type.ancestors & known) - [type]
  own = lambda do |list|
    type.send(list).select do |method|
      type.instance_method(method).owner == type || above.none? { |it| it.send(list).include?(method) }
    end
  end
  inherited = above.grep(Class).flat_map(&:singleton_methods)
  singleton = type.singleton_methods(false) | (type.singleton_methods - inherited)
  { public: own[:instance_methods], private: own[:private_instance_methods], own: singleton }.each do |kind, methods|
    puts [name, "#{kind}:", *methods.sort].join(' ') if kind == :public || methods.any?
  end
end
puts ['constants:', *(Object.constants - [:PuppetX]).sort].join(' ')
