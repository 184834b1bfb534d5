# Changes during an iteration
a = [1, 2]; seen = []; a.each { |x| seen << x; a << x + 2 if x < 4 }; seen
a = [1, 2, 3, 4]; a.each { |x| a.delete(x) }
a = [1, 2, 3, 4]; seen = []; a.reverse_each { |x| seen << x; a.pop(2) }; seen
a = [1, 2, 1, 3, 2]; a.delete_if { |x| a.count(x) > 1 }
a = [1, 2, 3, 4]; a.reject! { |x| break if x == 3; x == 1 }; a
a = [1, 2, 3]; a.map! { |x| x + a[0] }
h = {a: 1}; h.each { h[:b] = 2 }
h = {a: 1}; h.map { h.merge!(b: 2) }
h = {a: 1}; h.each { break }; h[:b] = 2; h
h = {a: 1}; h.each { h.each {}; h[:b] = 2 }
h = {a: 1}; h.each { h.dup[:b] = 2 }
h = {a: 1, b: 2, c: 3}; h.map { |k, v| h.delete(:b); h[:c] = 9; v }
h = {a: 1, b: 2, c: 3}; h.delete_if { h.size > 1 }
h = {a: 1, b: 2}; h.select { h[:c] = 3 }
h = {a: 1, b: 2}; h.reject { h[:c] = 3; false }
h = {1 => :a, 2 => :b}; h.transform_keys!(&:succ)
s = Set[1]; s.each { s << 2 }

# Frozen receivers
[[1].freeze.delete(2), [1].freeze.delete_at(4)]
[1].freeze.sort!
[1].freeze.flatten!
{a: 1}.freeze.delete(:b)
Set[1].freeze << 1

# Collections that contain themselves
a = [1]; a << a; h = {a: a}; h[:h] = h; [a, h]
a = [1]; a << a; b = [1]; b << b; [a == b, a.eql?(b), a <=> b, a.flatten(1)]
a = [1]; a << a; a.join
a = [1]; a << a; a.flatten
a = [1]; [[a, a].join, [a, [a]].flatten]

# Order
(1..40).sort_by { |x| x % 3 }
pairs = []; [3, 1, 2, 5, 4].sort { |a, b| pairs << [a, b]; a <=> b }; pairs
[(1..30).sort { 1 }, (1..30).sort { -1 }, (1..30).sort { |a, b| (a * b) % 3 - 1 }]
{'b' => {}, 'a' => nil}.sort
[1, 'a'].sort
[[1, nil], [1, 2]].sort
%w[bb aa c d].then { |a| [a.min_by(&:size), a.max_by(&:size), a.minmax_by(&:size), a.max(2)] }

# Keys
[{1 => :a}[1.0], [1, 1.0].uniq, [1] - [1.0], [1] == [1.0], [1].eql?([1.0])]
[{0.0 => 1}[-0.0], [0.0, -0.0].uniq, [0.0] - [-0.0]]
{{a: 1, b: 2} => 1}[{b: 2, a: 1}]
key = +'a'; h = {}; h[key] = 1; key << 'b'; [h, h.keys[0].frozen?]
h = Hash.new { |all, key| all[key] = [] }; h[:a] << 1; [h, h.merge({})[:b], h.select { true }[:b], h.dig(:c, 0)]
{}.fetch('a' * 100)

# Enumerators
%w[a b].map.with_index(1) { |x, i| "#{i}#{x}" }
%w[a b].each_with_index.then { |e| [e.map { |x| x }, e.select { |x| x[1] == 1 }, e.to_h, e.size, e] }
{a: 1, b: 2}.select.with_index { |(k, v), i| i == 1 }
{a: 1}.map(&->(k, v) { v })
{a: 1}.each(&->(k, v) { v })
[1, 2].cycle.each_slice(3).first(2)
[(1..).find { |x| x * x > 50 }, %w[a b].zip(1..), ('y'..).first(3)]
[1, 2, 4, 5].then { |a| [a.chunk_while { |x, y| y == x + 1 }.to_a, a.chunk(&:even?).to_a, a.slice_before(4).to_a] }
e = %w[a b].cycle; [e.next, e.peek, e.next, e.next, e.rewind.next]
e = [1, 2].each; seen = []; [loop { seen << e.next }, seen]
Enumerator.new { |y| y << 1 << 2; y.yield 3, 4; raise }.take(3)
[Enumerator.produce(1) { |x| x * 2 }.take(4), ([1].each + [2]).to_a]
Class.new { include Enumerable; def each; yield; yield 1, 2; end }.new.then { |c| [c.to_a, c.map { |*x| x }, c.first] }

# Ranges
[('z'..'a').include?('a'), ('z'...'a').include?('a'), ('z'..'a').include?('z')]
[('08'..'11').to_a, (:a...:c).to_a, (1..3.5).to_a, ('a'..'e').step(2).to_a]
[(1...10).step(3).to_a, (10..1).step(-4).to_a, (1.0...2.0).step(0.25).to_a]
[(1..10**12).sum, (1...10**12).last(2), (1..10**12).size, (1..3).cover?(1...4)]
[('a'..'z').include?('bb'), ('a'..'z') === 'bb', (1..nil), (nil..nil), ('a'...'b').to_s]

# Others
[[1, [], [2, [nil, :a]]].join('-'), ([0.1] * 10).sum, [[1], [2]].sum([])]
a = [1]; a[3] = 2; a[6..] = [7, 8]; a[0, 2] = nil; a.insert(-2, :x).fill(7, 3) { |i| i }
[1, 2, 3].then { |a| [a.combination(2), a.permutation, a.repeated_combination(2), a.repeated_permutation(2)].map(&:to_a) }
s = Set[3, 1]; t = s.dup << 2; [s, t, t & [2, 3], s ^ [1, 5], s < t, {s => 1}[Set[1, 3]]]
point = Struct.new(:x, :y) { def far? = x > 1 }; a = point.new(1); b = a.dup; b.x = 2; [a, b.far?, b.to_h, a == point[1, nil]]
Struct.new(:x, keyword_init: true).new(x: 1).to_a
Class.new(Struct.new(:x)) { def initialize = super(3) }.new.x
[%w[a].grep(/a/), $~, Set['a'].any?(/a/), $~, Set['a'].grep(/(a)/) { $1 }, %w[a].grep(/(a)/) { $1 }]
(-1..9).map { |n| asked = []; [(0..7).bsearch { |x| asked << x; n <=> x }, asked] }
