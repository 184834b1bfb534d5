# JSON
{ "a" => [1, 2.0, nil, true, :s, 2**70, 1e20], 3 => {}, nil => "q\"/é\n\x01" }.to_json
[JSON.pretty_generate([]), JSON.pretty_generate({}), JSON.pretty_generate("a" => [[], {}, { b: 1 }])]
{ "a" => [1, []] }.to_json(indent: "i", space: "s", space_before: "b", object_nl: "o", array_nl: "a")
[{ "a" => [1, []] }.to_json(indent: "i"), JSON.pretty_generate([1], indent: "\t"), JSON.generate("/", escape_slash: true)]
[JSON.dump([0.0 / 0, -1.0 / 0]), JSON.dump({ a: 1 }, StringIO.new).string, JSON([1]), JSON["[1]"]]
[0.0 / 0].to_json
JSON.generate([[[1]]], max_nesting: 2)
JSON.generate({ a: { b: {} } }, max_nesting: 2)
JSON.dump([[1]], 1)
a = []; a << a; a.to_json
[1..2, IPAddr.new("::1"), String, /a/].to_json
c = Class.new { def to_json(*state) = { a: [1] }.to_json(*state) }; JSON.pretty_generate([c.new])
JSON.parse('{"a": [1, -0, 2.5e1, null, 123456789012345678901234], /* c */ "b": "\u00e9\q", "a": 2}')
[JSON.parse('{"a": {"b": 1}}', symbolize_names: true), JSON.parse('["a"]', freeze: true)[0].frozen?, JSON.load(""), JSON.load(nil)]
JSON.parse("")
JSON.parse("[1,]")
JSON.parse("[[1]]", max_nesting: 1)
JSON.parse(nil)
# YAML
[nil, 1, 1e20, -1.0 / 0, "a", "", :a, :"", :"a: b", [], {}, "<<", "\xff".b].map(&:to_yaml)
["a\n", "a\n\n", "a\nb", "a\nb\n\n", " a\nb", "a \nb", "a\tb", "😀", "é", "-", "a: b", "a #b", "\"a\"", "it's"].to_yaml
%w[y Y no null ~ 1 1.5 1e3 0x1f 089 1,000 12:30 :a 2024-02-29 2023-02-29 2024-01-01T10:00:00Z 1.2.3].to_yaml
{ nil => 1, "" => 2, 3 => nil, "k" * 129 => [1], "a\nb" => { "c" => 1 } }.to_yaml
a = []; b = { 1 => 2 }; c = [1]; c << c; { "x" => [a, b, b, a], "z" => c }.to_yaml
{ "a" => [{ "b" => [[1]], "c" => " x\ny" }] }.to_yaml(indentation: 4)
[{}, { line_width: -1 }, { line_width: 20 }, { line_width: 0 }].map { |it| YAML.dump({ "a" => "word " * 30 + "end" }, it) }
"a".to_yaml(line_width: -2)
YAML.load(":a: :b\n':c': [yes, 010, ~, 1_000]\n1: {:d: x}\n")
[YAML.load(""), YAML.unsafe_load(""), YAML.unsafe_load("---"), YAML.safe_load("# c", fallback: {}), YAML.load("a: 1", symbolize_names: true)]
YAML.safe_load("a: &a {x: [1], e: []}\nb: *a\nc: {<<: *a, f: []}", aliases: true).to_yaml
YAML.safe_load(":a: 1", permitted_classes: [Symbol])
YAML.safe_load(":a: 1")
YAML.load("a: &a 1\nb: *a")
YAML.load("a: [")
# IPAddr
n = IPAddr.new("192.0.2.77/255.255.255.192"); [n, n.to_s, n.prefix, n.netmask, n.reverse, n.hton, n.succ, ~n, n | 5, n << 8]
n = IPAddr.new("192.0.2.0/30"); [n.to_range.map(&:to_s), n.to_range.last, n.include?("192.0.2.3"), n === 1, n == "x", n < n.succ]
%w[:: ::1 ::1.2.3.4 ::ffff:1.2.3.4 1:0:0:2:0:0:0:3 [2001:DB8::1]/32 fe80::1%eth0].map { |it| IPAddr.new(it).native.to_s }
[IPAddr.new(5, Socket::AF_INET6).reverse, IPAddr.new_ntoh("abcd"), IPAddr.new("10.0.0.0/8").instance_variable_get(:@mask_addr)]
n = IPAddr.new("10.1.2.3"); n.prefix = 16; [n, IPAddr.new("10.1.0.0/16"), IPAddr.new("10.1.0.0")].uniq
IPAddr.new("01.2.3.4")
IPAddr.new("1.2.3.4/33")
IPAddr.new(nil)
# URI
u = URI("HTTPS://me:pw@[::1]:8443/a?b=c d#e"); [u, u.userinfo, u.hostname, u.port, u.request_uri, u.origin, u.is_a?(URI::HTTP)]
%w[puppet:///a file:///a ftp://h/a ldaps://h urn:a:b?c h:80 /a postgres:///db].map { |it| u = URI(it); [u, u.host, u.port, u.path] }
u = URI("http://h"); u.scheme = "https"; u.user = "a"; u.password = "b"; u.port = "81"; u.path << "/x"; u.query = "é"; u.to_s
[URI::HTTPS.build(host: "::1", path: "/a"), URI::Generic.build(scheme: "db", userinfo: "a:b", host: "h", port: 1)]
[URI.join("http://h/a/b", "../c", "?d"), URI("http://H") == URI("http://h:80/")]
[URI.encode_www_form("a b" => [1, nil, "~*"], c: nil), URI.decode_www_form("a=1+2&&b"), URI.decode_www_form_component("%C3%A9")]
q = URI::DEFAULT_PARSER; [q.escape("a é#[]%"), q.escape("a.b", /\./), q.escape("a.b-", "-."), q.unescape("%41+%"), $~]
URI("http://a b")
URI(nil)
URI::HTTP.build(path: "a")
# Escapes
[Shellwords.escape("a b'é\n"), ["", 1, "$y"].shelljoin, %q(a "b \" c"'d' e\ f).shellsplit]
"a 'b".shellsplit
[CGI.escape("a é*~"), CGI.unescape("a+%41%"), CGI.escapeHTML("<'&\">"), CGI.unescapeHTML("&lt;&#233;&#x41;&nbsp;"), ERB::Util.u("a b"), ERB::Util.h(1)]
[Base64.encode64("é" * 30), Base64.urlsafe_encode64("\xfb\xff", padding: false), Base64.urlsafe_decode64("-_8"), Base64.decode64("YW\nI")]
Base64.strict_decode64("YWI")
@a = 2; ERB.new("<% 2.times do -%>\n<%= @a %>\n<% end -%>\n", trim_mode: "-").result(binding)
# Digests
[Digest::MD5.hexdigest("é"), Digest::SHA1.digest(""), Digest::SHA256.base64digest("a"), Digest::SHA2.new(384).hexdigest("a"), Zlib.crc32("a", 1)]
d = Digest::SHA512.new << "é"; e = d.dup.update("\xff".b); [d.to_s, e.hexdigest!, e.hexdigest, d.size]
[OpenSSL::Digest.new("sha256", "a").hexdigest, OpenSSL::Digest::MD5.hexdigest("a"), OpenSSL::Digest.digest("SHA1", "a"), OpenSSL::Digest::SHA1.new.name]
[OpenSSL::HMAC.hexdigest("SHA256", "k", "a"), (OpenSSL::HMAC.new("k", OpenSSL::Digest.new("MD5")) << "a").digest]
[OpenSSL::KDF.pbkdf2_hmac("p", salt: "s", iterations: 3, length: 40, hash: "sha256"), OpenSSL::PKCS5.pbkdf2_hmac_sha1("p", "s", 2, 8)]
Digest::MD5.hexdigest(1)
# Versions
%w[1.10 1.9.3 1.0.a 1.0-1 1.0.0.rc2 2].map { |it| Gem::Version.new(it) }.sort.map { |it| [it, it.bump, it.release, it.segments] }
r = Gem::Requirement.new("~> 1.2", "!= 1.4"); [r.to_s, *%w[1.1 1.3 1.4.0 2.0.a].map { |it| r.satisfied_by?(Gem::Version.new(it)) }]
Gem::Version.new("v1")
Gem::Requirement.new("=> 1")
# Paths and streams
[File.join("a//", ["/b", ""], "c"), File.dirname("//a//b"), File.basename("/a.tar.gz/", ".*"), File.extname(".a"), File.expand_path("../../c", "/a/b")]
a = Pathname.new("/a/b.c"); [a + "../d", a.join("e", "f"), a.parent, a.split, a.extname, a.ascend.to_a, a.relative_path_from("/x"), File.join(a, "g")]
File.join("a", nil)
s = StringIO.new; s << 1; s.puts "a\n", [2, nil]; s.puts; s.printf("%d", 3); [s.write("é"), s.string, s.rewind, s.gets, s.readlines(chomp: true), s.eof?]
s = StringIO.new; s.puts []; s.string
begin; raise "a"; rescue Errno::ENOENT; 1; rescue StandardError; 2; end
