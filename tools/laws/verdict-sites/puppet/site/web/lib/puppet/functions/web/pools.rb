Puppet::Functions.create_function(:'web::pools') do
  def pools
    top = File.dirname(closure_scope.environment.modulepath.first)
    Dir.glob("#{top}/conf/pools/*.txt").sort.map { |path| File.read(path) }.join
  end
end
