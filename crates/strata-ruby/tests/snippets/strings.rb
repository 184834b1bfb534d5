# Parts
s = "héllo"; [s[1], s[1, 2], s[-3..], s[5], s[5, 1], s[6, 1], s["ll"], s[/(l+)(o)/, -1], s.byteslice(1)]
s = +"abcd"; s[1..2] = "é"; s[3] = "!"; s[/a/] = ""; [s.insert(-2, "_").dup, s.slice!(0), s]
s = +"ab"; s.concat(s, s, 233); [s.prepend("<"), "ab" * 5, "a".center(6, "é-")]
["aXbX".index("X", 2), "éaa".rindex(/a+/), "a=b=c".rpartition("="), "ab".partition(/x/), "ab".start_with?(/b/)]
["\0 a \0".strip, "a\r\n\n".chomp(""), "a\r".chomp("\n"), "a\r\n".chop, "a".dup.strip!]
# Fields
["a,b,,".split(",", -1), "abc".split("", 2), " a  b ".split(" ", 2), " ".split(" ", -1), "a1b".split(/(\d)/)]
["a\n\n\nb\n".lines(""), "a\r\nb\r".lines(chomp: true), "a;b".each_line(";").to_a]
# Letters
["ΑΣ".downcase, "ßa".capitalize, "éA".swapcase, "é".upcase(:ascii), "ß".casecmp?("SS")]
["hello".tr("a-y", "b-z"), "a1b".tr("^a-z", "_"), "aabb".tr_s("ab", "x"), "a-b".delete("a\\-"), "aabb".squeeze("a")]
%w[1.9 a-9 1--9 Az zz - web09].map(&:succ)
["9".upto("11").to_a, "009".upto("11").to_a, "9".upto("011").to_a, "08".upto("10", true).to_a, "a".upto("ab").to_a.size]
# Patterns
["a\n\nb\n".gsub(/^/, "  "), "a\n".gsub(/$/, ";"), "a\n".sub(/\Z/, "!"), "ab".gsub(/b*/, "-")]
["ab".sub(/(a)(x)?/, '\+\\\\\q\''), "ab".sub(/(?<n>a)/, '\1\k<n>\0'), "ab".gsub(/./, "a" => 1), "a1".gsub(/(\d)/) { $1.succ }]
m = "é=1".match(/(?<key>.)(=)(?<value>\d)/); [m, m.named_captures, m.offset(:value), m.values_at(0, :key)]
[/(?i:a)/.to_s, /(?:a)(?:b)/.to_s, Regexp.union("a.", /b/i), Regexp.new("/\n"), /é/.options, Regexp.escape("a b\0")]
["aaa".match?(/\A(a*)*\z/), "a{,}" =~ /a{,}/, "é1"[/\p{Alnum}+/], "ab" =~ /(?<=^|a)b/]
("word " * 2000 + "end") =~ /\bend(?!x)/
Regexp.new("(a")
# Formats
format("%-5s|%05.1f|%+x|%#o|%c|%p|%*d|%d|%.2f|%%", :a, 2.25, -255, 8, 233, nil, -3, 1, -1.5, 10**25 + 1)
["%2$s %1$s" % %w[a b], "%<a>03d %{b}" % { a: "0x1f", b: nil }]
format("%1$s %s", 1)
format("%{a}", {})
# Bytes
["\xE3\x81a".chars, "\xE3\x81a".scrub, "é".b, "é".b.force_encoding("utf-8").encoding, "é\n".dump.undump]
["é".encode("US-ASCII", undef: :replace), "\xff".encode("UTF-8", invalid: :replace, replace: "")]
"é".b + "é"
[[1, -2, "a", "f0", 1.5].pack("ns<A3H*G"), [233].pack("U"), ["a" * 50].pack("m")]
["\xff\xfea\0b".unpack("s>Z*B*N"), "YW\nJjZA=x".unpack1("m")]
[:a <=> :b, :ab[0], :a.upcase, :"a b", :$1, :"\x01"]
