# Integers at the edge of 64 bits
[9223372036854775807 + 1, -9223372036854775808 - 1, 4294967296 * 4294967296, 2**64 - 2**64]
n = -9223372036854775808; [-n, n.abs, n / -1, n % -1, n.pred, n.bit_length, n.size, n.gcd(n)]
[7, -7, 2**70, -2**70].product([2, -2, 3**50]).map { |a, b| [a / b, a % b, a.divmod(b), a.remainder(b)] }
[0**0, 0**5, 1**(2**70), (-1)**(2**70 + 1), (-2)**63, 3.pow(200, 7), 3.pow(201, -7), 5.pow(0, 1)]
[1 << 70, -5 >> 1, -5 >> 200, 5 << -1, 0 << 2**70, ~(2**70), -(2**70) & 0xff << 68, 5[0], 0xf0[4, 2], 0xf0[3..5], -1[99]]
[255.to_s(2), -255.to_s(16), (2**70).to_s(36), 1234.digits, 0.digits, 65.chr, 0.chr, 200.chr, 233.chr('UTF-8'), Integer.sqrt(10**40)]
[2**53 + 1 == 2.0**53, 2**53 + 1 > 2.0**53, 10**400 < Float::INFINITY, 1 <=> Float::NAN, 1.eql?(1.0), 0.0.eql?(-0.0), 0 <=> -0.5]
1 / 0
1.0 % 0
1 + nil
1.5 * '2'
1 < '2'
Float::NAN.to_i
# Rounding
[25, 35, -25, 2.5, 3.5, -0.5].product([:up, :even, :down]).map { |n, half| [n.round(half: half), n.round(-1, half: half)] }
(-300..300).map { |n| x = (n * 35) / 1000.0; [x.round(2), x.round(2, half: :down)] }
(-300..300).map { |n| x = (n * 7) / 100.0; [x.floor(2), x.ceil(2), x.truncate(2)] }
[5.015.round(2), 291.39999999999998.floor(4), 0.1.round(30), 1e20.round, 1e-9.round(2), -1e-9.round(2), 1234.5.ceil(-2), -1201.floor(-2)]
[1e15, 1e16, 0.0001, 0.00001, -0.0, 0.1 + 0.2, 7.fdiv(2), 7.5.divmod(-2), 1 / 0.0]
[1916425373349147.25, 1916425373349147.75, 2.0**-25, 2.0**-44, 5e-324, 1e23, Float::MAX]
# Loops
[3.times.to_a, 1.upto(3.5).to_a, 3.downto(1).to_a, 1.step(10, 4).to_a, 0.step(0.3, 0.1).to_a, 5.step(by: -2, to: 0).to_a, 1.step.first(2)]
# Strings
[' 12a', '1_000', '1__0', '_1', '-', '+ 1', '0x1f', '0b11', '017', '0_8', '1e3', '.5', '1.', '1.5e', ''].map { |s| [s.to_i, s.to_f, s.hex, s.oct, s.to_i(0)] }
[" 12\n", '1_000', '1_', '0x1f', '017', '08', '1e3', '.5', '1.', '', nil, 2.9].map { |s| [Integer(s, exception: false), Float(s, exception: false)] }
Integer('12 MB')
Float('')
Integer(nil)
# Math
[Math.sqrt(2), Math.log(1024) / Math.log(2), Math.log(8, 2), Math.log2(4096), Math.log10(1000), Math.exp(1), Math.cbrt(27), Math.hypot(3, 4)]
[2**0.5, 1024.0**3, 10.0**-2, (-2.0)**3, 1.5**2, 1.0**7, Math.exp(0), Math.log(Math::E), Math.log(10), Math.log(100)]
Math.sqrt(-1)
# Random
[0, 42, -42, 2**32, 2**32 + 5, 2**33, 2**64, 2**127 + 1].map { |seed| r = Random.new(seed); [r.rand, r.rand(100), r.rand(2**70), r.rand(1..6), r.rand(1.0..2.0), r.bytes(5)] }
srand(7); [rand(10), rand, rand(0), rand(-5), Random.rand(3), [*1..9].shuffle, [*1..9].sample, srand(8)]
r = Random.new(3); [0, 1, 2, 3, 4, 10, 11, 40, 999].map { |n| [*1..500].sample(n, random: r) }
r = Random.new(3); copy = r.dup; [r == copy, r.rand(9), r == copy, copy.rand(9), [1].shuffle, [].sample]
old = srand(1); n = rand(60); srand(old); n
