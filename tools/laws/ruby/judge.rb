# Checks outcomes of strata-ruby against real Ruby.
#
# Each line of the input is `[code, outcome]`, with an outcome of crates/strata-ruby/examples/evaluate.
# Each line of the output is `null` if Ruby agrees, and Ruby's own outcome otherwise.

%w[
  base64 cgi digest erb ipaddr json openssl ostruct pathname set shellwords stringio timeout uri yaml zlib
].each { |library| require library }

# Code runs at the top level, so this file leaves no variable or method there.
module Judge
  # Code that may leave something behind gets its own process.
  LASTING = /(?<!\.)\b(class|module|def|alias|undef|include)\s|@\w|\$[a-zA-Z:,;]|\b[A-Z]\w* *\|*=[^=~>]|srand|_eval|_exec|define_|const_set|variable_set/
  SECONDS = 20

  def self.text(string)
    string.dup.force_encoding('UTF-8').scrub
  end

  def self.outcome(code)
    TOPLEVEL_BINDING.eval('$~ = nil') # The copies of a binding share it.
    ['value', text(eval(code, TOPLEVEL_BINDING.dup).inspect)]
  rescue Exception => e
    ['error', e.class.name, text(e.respond_to?(:original_message) ? e.original_message : e.message)]
  end

  def self.verdict(code, ours)
    theirs = Timeout.timeout(SECONDS, Timeout::Error) { outcome(code) }
    claim = ours[0] == 'syntax' ? %w[error SyntaxError] : ours.compact
    JSON.generate(theirs.first(claim.size) == claim ? nil : theirs)
  end

  def self.isolated
    reader, writer = IO.pipe
    child = fork do
      writer.write(yield)
    ensure
      exit!
    end
    writer.close
    answer = reader.read
    reader.close
    Process.wait(child)
    answer.empty? ? '["crash"]' : answer
  end

  def self.run
    $VERBOSE = nil
    Encoding.default_external = 'UTF-8'
    Process.setrlimit(:AS, [4 << 30, *Process.getrlimit(:AS)].min) if RUBY_PLATFORM.include?('linux')
    output = $stdout.dup
    output.sync = true
    $stdout.reopen(File::NULL)
    $stdin.readlines.each do |line|
      code, ours = JSON.parse(line)
      output.puts(code.match?(LASTING) ? isolated { verdict(code, ours) } : verdict(code, ours))
    end
  end
end

Judge.run
