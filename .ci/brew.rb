# Installs and tests a formula on x86-64 Linux. It stands in for Homebrew, which needs the network.
#
# Usage: ruby .ci/brew.rb FORMULA    (the archive is next to it)
require 'digest'
require 'fileutils'
require 'pathname'
require 'tmpdir'

class Pathname
  def install(files) = mkpath.then { FileUtils.mv(files, to_s) }
  def write(text) = dirname.mkpath.then { File.write(self, text) }
end

class Formula
  SETTINGS = {}
  %i[desc homepage version license url sha256].each do |name|
    define_singleton_method(name) { |value| SETTINGS[name] = value }
  end
  %i[on_linux on_intel].each { |name| define_singleton_method(name) { |&block| block.call } }
  %i[on_macos on_arm].each { |name| define_singleton_method(name) {} }
  def self.test(&block) = define_method(:test, &block)

  %i[bin man1 bash_completion fish_completion zsh_completion].each do |name|
    define_method(name) { Pathname.pwd / name.to_s }
  end
  def testpath = Pathname.pwd
  def shell_output(command) = `#{command}`
  def assert_equal(expected, found) = expected == found || abort("expected #{expected.inspect}, found #{found.inspect}")
end

formula = File.expand_path(ARGV.fetch(0))
load formula
strata = Strata.new
archive = File.join(File.dirname(formula), File.basename(Formula::SETTINGS.fetch(:url)))
strata.assert_equal Formula::SETTINGS.fetch(:sha256), Digest::SHA256.file(archive).hexdigest
Dir.mktmpdir do |directory|
  Dir.chdir(directory)
  system 'tar', '-xf', archive, '--strip-components=1', exception: true
  strata.install
  strata.test
end
