class Strata < Formula
  desc "@SUMMARY@"
  homepage "@REPOSITORY@"
  version "@VERSION@"
  license any_of: ["MIT", "Apache-2.0"]
@SOURCES@
  def install
    bin.install "strata"
    man1.install Dir["share/man/man1/*"]
    bash_completion.install "share/bash-completion/completions/strata"
    fish_completion.install "share/fish/vendor_completions.d/strata.fish"
    zsh_completion.install "share/zsh/site-functions/_strata"
  end

  test do
    (testpath/"hiera.yaml").write "version: 5\n"
    (testpath/"data/common.yaml").write "port: 8080\n"
    assert_equal "8080\n", shell_output("#{bin}/strata lookup port")
  end
end
