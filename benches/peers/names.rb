# Lists the literal names in a repository's manifests whose target is in it, as JSON lines. See definitions.py.
#
# It shares nothing with Strata: Puppet parses the files, and a module is any directory above `manifests`.
require 'json'
require 'puppet'
require 'puppet/pops'

Puppet.initialize_settings([])
M = Puppet::Pops::Model
Place = Struct.new(:file, :line)

paths = Dir.glob("#{ARGV.fetch(0)}/**/*").select { |path| File.file?(path) }
paths.reject! { |path| path.delete_prefix(ARGV[0]).match?(%r{/(spec|tests?|examples|vendor|plans)/}) }
programs = paths.grep(%r{/(manifests|functions|types)/.*\.pp\z}).filter_map do |path|
  text = File.read(path, encoding: 'UTF-8')
  # The script that asks counts characters, and Puppet counts bytes.
  [path, Puppet::Pops::Parser::EvaluatingParser.new.parse_string(text, path)] if text.ascii_only? && !text.include?("\r")
rescue Puppet::Error
  nil
end

def nodes_in(root)
  [].tap { |all| root._pcore_all_contents([]) { |node| all << node } }
end

# The parameters and assignments of a definition, each with the node in which it is visible.
def bindings(definition)
  nodes_in(definition).flat_map do |node|
    case node
    when M::Parameter then [[node.name, node]]
    when M::AssignmentExpression
      node.left_expr.is_a?(M::VariableExpression) ? [[node.left_expr.expr.value, node]] : []
    else []
    end
  end
end

targets = Hash.new { |all, key| all[key] = [] }
KINDS = { M::HostClassDefinition => 'class', M::ResourceTypeDefinition => 'type', M::FunctionDefinition => 'function',
          M::TypeAlias => 'alias' }.freeze
programs.each do |path, program|
  program.definitions.each do |definition|
    kind = KINDS[definition.class] or next
    name = definition.name.downcase
    targets[[kind, name]] << Place.new(path, definition.line)
    next unless %w[class type].include?(kind)

    definition.parameters.each { |it| targets[['attribute', "#{kind} #{name} #{it.name}"]] << Place.new(path, nil) }
    bindings(definition).map(&:first).uniq.each { |it| targets[['variable', "#{name}::#{it}"]] << Place.new(path, nil) }
  end
end
paths.each do |path|
  case path
  when %r{/([a-z0-9_]+)/templates/(.+)} then targets[['template', "#{$1}/#{$2}"]] << Place.new(path, nil)
  when %r{/([a-z0-9_]+)/files/(.+)} then targets[['file', "#{$1}/#{$2}"]] << Place.new(path, nil)
  when %r{/lib/puppet/type/(\w+)\.rb\z} then targets[['type', $1]] << Place.new(path, nil)
  when %r{/lib/puppet/(?:parser/)?functions/(.+)\.rb\z}
    name = $1.gsub('/', '::')
    is_built_in = $LOAD_PATH.any? { |it| File.exist?("#{it}/puppet/functions/#{name}.rb") }
    targets[['function', name]] << Place.new(path, nil) unless is_built_in
  end
end

def literals(node)
  case node
  when M::LiteralList then node.values.flat_map { |it| literals(it) }
  when M::LiteralString, M::QualifiedName then [node]
  else []
  end
end

def plain(node)
  node.value.downcase.delete_prefix('::')
end

# Returns each as its kind, its name and its node.
def names_in(node)
  case node
  when M::CallNamedFunctionExpression
    function = node.functor_expr
    arguments = node.arguments.flat_map { |it| literals(it) }
    case function.value
    when 'include', 'contain', 'require' then arguments.map { |it| ['class', plain(it), it] }
    when 'template', 'epp' then arguments.map { |it| ['template', it.value, it] }
    when 'file' then arguments.map { |it| ['file', it.value, it] }
    else function.is_a?(M::QualifiedName) ? [['function', plain(function), function]] : []
    end
  when M::ResourceExpression
    return [] unless node.type_name.is_a?(M::QualifiedName)

    is_class = node.type_name.value == 'class'
    node.bodies.flat_map do |body|
      owners = is_class ? literals(body.title).map { |it| ['class', plain(it), it] } : [['type', plain(node.type_name), node.type_name]]
      attributes = owners.size == 1 ? body.operations.grep(M::AttributeOperation) : []
      owners + attributes.map { |it| ['attribute', "#{owners[0][0]} #{owners[0][1]} #{it.attribute_name}", it] }
    end
  when M::AccessExpression
    is_class = node.left_expr.is_a?(M::QualifiedReference) && node.left_expr.value == 'class'
    is_class ? node.keys.flat_map { |it| literals(it) }.map { |it| ['class', plain(it), it] } : []
  when M::QualifiedReference then [['alias', plain(node), node], ['type', plain(node), node]]
  when M::VariableExpression then node.expr.value.include?('::') ? [['variable', node.expr.value.delete_prefix('::'), node]] : []
  when M::LiteralString
    node.value.start_with?('puppet:///modules/') ? [['file', node.value.delete_prefix('puppet:///modules/'), node]] : []
  else []
  end
end

programs.each do |path, program|
  names = nodes_in(program).flat_map { |node| names_in(node) }
  program.definitions.select { |it| it.respond_to?(:parameters) }.each do |definition|
    own = bindings(definition).group_by(&:first).select { |_, all| all.size == 1 }
    assigned = nodes_in(definition).grep(M::AssignmentExpression).map { |it| it.left_expr.offset }
    nodes_in(definition).grep(M::VariableExpression).each do |node|
      next unless own.key?(node.expr.value) && !assigned.include?(node.offset)

      key = "#{path} #{definition.name} #{node.expr.value}"
      targets[['local', key]] = [Place.new(path, own[node.expr.value][0][1].line)]
      names << ['local', key, node]
    end
  end
  text = program.locator.string
  names.each do |kind, name, node|
    next unless targets.fetch([kind, name], []).size == 1

    # Puppet's offsets in a heredoc are not those of the file.
    word = name.split(%r{::|[ /]}).last
    start = text.downcase.index(word.downcase, node.offset)
    next if start.nil? || start > node.offset + node.length || node.locator != program.locator

    target = targets[[kind, name]].first
    puts JSON.generate(file: path, offset: start, kind: kind, name: name, target: target.file, line: target.line)
  end
end
