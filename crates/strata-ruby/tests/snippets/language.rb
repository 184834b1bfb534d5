[0x1f, 0b11, 0o17, 1_000, -9223372036854775808, 18446744073709551616, 1e3, ?a, -2 ** 2]
x = 1; ['a' "b" 'c', 'a' "#{x}" 'c', "#{}", "#{1; 2}", %w[a b\ c], %W[a#{x} b], %i[a b], :"a#{x}"]
@a = 1; $g1 = 2; "#@a #$g1 \u00e9 \xc3\xa9 \101 \s"
["\xff", "\xc3" "\xa9", __LINE__]
[/a\/b/.source, %r{a/b\}}.source, /\n\./mix.options, /#{1}\d\//.source, %r!a\!!.source, /a/o.source]
a = 1; {a:, "b": 2, "c#{a}": 3, **{d: 4}}
[(1..), (..2), (1...3), (), (not true), (not())]
/(?<a>.)(?<b>x)?/ =~ 'q'; [a, b, $1, $2, $&]
a = 0; [1].each { /(?<a>.)/ =~ 'q' }; a
a, (b, *c), *d, e = 1, [2, 3, 4], 5, 6; [a, b, c, d, e]
a, = 1, 2; *, b = 1, 2; c, * = 3; *d = nil; e = *nil; [a, b, c, d, e]
a = 1; b = 2; a, b = b, a; [a, b]
a = [1, 2]; a[0], a[1] = a[1], a[0]; a
a = [0, 0]; i = 0; a[i], b = (i = 1), 2; a
h = {}; h[:a] ||= 1; h[:a] &&= 2; h[:a] += 3; h[*[:b]] = 1, 2; h
a = nil; [(a&.b = 1), (a&.b += 1), a&.b]
a ||= 1; b &&= 1; @c ||= 2; [a, b, @c]
a = raise rescue 1; b, c = raise rescue [2, 3]; [a, b, c]
x = 1 if false; x
unless 1 then 2 else 3 end
if nil then 1 elsif false then 2 elsif 0 then 3 else 4 end
[1, 'a', nil, 7].map { |x| case x when 0..1 then :a when String, nil then :b when *[6, 7] then :c end }
case when false then 1 when 2 then 3 end
i = 0; begin i += 1 end while false; i += 1 until i > 4; i
i = 0; while true do i += 1; next if i < 3; break i, 2 end
r = []; for a, b in [[1, 2], [3, 4]] do c = a; r << -> { b } end; [a, c, r.map(&:call)]
x = 0; [1].each { for i in 1..3 do [1].each { x += i } end }; x
[[1, 2]].map { _1 } + [[1, 2]].map { [_2, _1] } + [[1, 2]].map { _2 }
o = Object.new; def o.it = 5; o.instance_eval { [1].map { it } }
x = 1; [2].each { |y; x| x = y }; x
[proc { |_, _| _ }.call(1, 2), proc { |_, a, _| a }.call(1, 2, 3)]
[proc { |(_, _)| _ }.call([1, 2]), proc { |_, (_, a)| _ }.call(1, [2, 3]), proc { |(_, a), _| _ }.call([1, 2], 3)]
[proc { |a, | a }, proc { |*a| a }, proc { |a = 5| a }, proc { |a = 5, b = 6| a }, proc { |*a, b| a }, proc { |a = 5, *b| a }].map { |f| f.call([1, 2]) }
proc { |a, k: 1| a }.call([1, 2])
proc { |a, b, k: 1| a }.call([1, 2], k: 2)
proc { |a, **k| a }.call([1, 2])
proc { |*a, k: 1| a }.call([1, 2])
proc { |a, b = 2, c| [a, b, c] }.call(1, 2, 3, 4, 5)
proc { |a, | }.arity
lambda { |a, | a }.call(1, 2)
[proc {}, proc { || }, proc { |a = 1| }, proc { |a, b = 1| }, ->(a, b = 1) {}, ->(k:) {}, ->(k: 1) {}, ->(a, k: 1) {}, proc { _2 }].map(&:arity)
[->(*a, k:) {}, ->(a, b = 1, k:) {}, proc { |a, k:| }, proc { |**k| }].map(&:arity)
def m1(a, b = a + 1, *c, d, e: b, f:, **g, &h) = [a, b, c, d, e, f, g, h]; [m1(1, 2, f: 3), m1(1, 2, 3, 4, f: 5, z: 6)]
def m2(*a, **k) = [a, k, yield]; def m3(x, ...) = m2(...); m3(1, 2, a: 3) { 4 }
def m4(&) = [1].map(&); m4 { |x| x + 1 }
def m5(*, **) = 1; m5(1, a: 2)
def m6(a, k: 1) = [a, k]; m6(k: 2)
def m7(a, k:) = 1; m7
def m8(h) = h; [m8(a: 1), m8({}, **{})]
def m9; [1, 2].each { |x| return x, 3 }; end; m9
def n1; return *1; end; n1
def n2; yield 1, 2; end; [n2 { |a| a }, n2 { |*a| a }, n2 { break 5 }, n2 { next }]
def n3; yield; end; n3
def n4; 1; ensure; 2; end; def n5; raise; ensure; return 3; end; [n4, n5]
-> { [1].each { return 2 }; 3 }.call
r = []; begin r << 1; rescue; r << 2; else r << 3; ensure r << 4 end; r
n = 0; begin n += 1; raise 'a' if n < 3; n; rescue; retry end
begin raise TypeError, 'a'; rescue ArgumentError; 1; rescue *[KeyError, TypeError] => @e; [@e.message, $!.class] end
begin begin raise 'a'; rescue; raise end; rescue => e; e.message end
begin begin raise 'a'; rescue; raise 'b' end; rescue => e; e.cause.message end
[1].map do raise 'a'; rescue => e; e.message end
catch(:a) { throw :a, 1; 2 }
class L1; def f(*a, **k) = [a, k]; end; class L2 < L1; def f(a, b = 2, *c, d, x: 1, y:, **z) a = 9; [1].map { super } end end; L2.new.f(1, 2, y: 3, w: 4)
class L3; def f(*a) = [a, yield]; end; class L4 < L3; def f(*) = [super, super(), super(3) { 4 }]; end; L4.new.f(1) { 2 }
class L5; attr_accessor :a; def b=(x) 5 end end; o = L5.new; o.a ||= 1; o.a += 1; o.b, c = 1, 2; [o.a, (o.b = 2)]
module L6; A = 1; class B; def f = A; end; def self.g = 2; end; L6::C ||= 3; [L6::B.new.f, L6.g, L6::g, L6::C, ::String]
class L7; @@a = 1; class << self; def f = @@a += 1; alias g f; end; end; [L7.f, L7.g]
module L8; def f = 1; end; class L9; include L8; def f = super + 1; private def g = 1; end; [L9.new.f, (L9.new.g rescue $!.class)]
o = Object.new; def o.f = 1; def o.-@ = 2; def o.! = 3; def o.call = 4; [o.f, -o, !o, (not o), o.()]
o = Object.new; def o.==(x) = true; o != 1
a = 1; [defined?(a), defined?(zz), defined?(@zz), defined?(String), defined?(a = 1), defined?(a + 1), defined?(a.zz), defined?($zz)]
[defined?(nil), defined?(self), defined?(true), defined?(1), defined?([zz]), defined?(zz && 1), defined?(:"#{1}"), defined?(())]
a = [1]; defined?(a[0] += 1)
[defined?(!zz), defined?(!@zz), defined?(not 1), defined?((zz)), defined?("#{zz}"), defined?({a: zz})]
[defined?([*zz]), defined?(puts(*zz))]
def n7 = defined?(yield); [n7, n7 {}]
