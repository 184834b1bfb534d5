"""Random expressions of Ruby. `«kind»` in a form stands for another expression, and `«kind…»` for up to five."""

import re
from random import Random

# Two spaces or a line break separate the forms. The alphabets are small, so that searches often find something.
GRAMMAR = {
    "any": "«scalar»  «scalar»  «scalar»  «array»  «hash»  «range»  «regexp»",
    "scalar": "«count»  «index»  «part»  «part»  «string»  «symbol»  «float»  «bool»  nil",
    "key": '"a"  "b"  :a  :b  «count»  «part»  «scalar»',
    "bool": "true  false",
    "digit": "0  1  2  3  4  5  6  7  8  9",
    "count": "0  1  1  2  2  3  4  7",
    "index": "«count»  «count»  «count»  -1  -2  -«digit»  12",
    "radix": "2  8  10  16  36  1«digit»  «index»",
    "integer": """«index»  «index»  1«digit»«digit»  -2«digit»5  «edge»  -«edge»  7«digit»«digit»«digit»50""",
    "edge": """255  65536  2147483648  4294967296  9007199254740993  4611686018427387904  9223372036854775807
        9223372036854775808  18446744073709551616  1234567890123456789«digit»1234567890""",
    "float": """«index».0  «index».5  «index».«digit»  «index».«digit»«digit»  «index».«digit»«digit»5  0.1
        «integer».«digit»«digit»  «index».«digit»e«index»  «extreme»""",
    "extreme": "-0.0  1e15  1e16  1e100  1e-20  Float::INFINITY  -Float::INFINITY  (0.0 / 0)",
    "number": "«integer»  «float»",
    "letter": r"a  a  a  b  b  c  A  B  z  Z  0  1  9  \s  \s  ,  .  -  _  \n  «rare»",
    "rare": r"é  É  ß  日  \t  \r\n  \0  \\  \"  '  \#  /  :  %  &  <  =  *  \e",
    "part": '""  "a"  "b"  " "  "«letter»"  "«letter»"  "«letter»«letter»"',
    "word": "«letter»  «letter»«letter»  «letter»«letter»«letter»  ab  foo",
    "string": '«part»  "«word»"  "«word»«word»"  "«word» «word»,«word»"  "«word»«word»«word»«word»"  «odd»',
    "odd": r'«numeral»  «numeral»  "«word»".freeze  "«word»\n\n«word»\n"  "«word»".b  "«word»\xff"',
    "figure": r"«digit»  «digit»  «digit»«digit»  «digit»  0  _  .  .5  e  e-1  f  \s",
    "numeral": '"«figure»«figure»"  "«lead»«figure»«figure»"  "«digit»«figure»«figure»«figure»"  "«number»"',
    "lead": r"-  +  \s  0  0x  0b1  0o  0d  -0X",
    "symbol": ':a  :b  :foo  :Bar  :a?  :"«word»"',
    "characters": r'«part»  "a-c"  "^a"  "a-z"  "A-Z"  "^a-y0-9"  "a\\-c"  "c-a"  "«word»"',
    "atom": r"a  b  .  \w  \d  \s  \W  [a-c]  [^a]  [[:upper:]]  ,  é",
    "term": r"«atom»  «atom»  «atom»+  «atom»*  «atom»?  «atom»+?  «atom»{2}  «anchor»",
    "anchor": r"^  $  \A  \z  \Z  \b  (?=«atom»)  (?<!a)",
    "regexp": """/«term»/  /«term»«term»/  /(«term»)«term»/  /(«term»)|(«term»)/  /(?<x>«term»)(?<y>«atom»)?/
        /«term»/i  /«term»./m  //""",
    "pattern": "«part»  «regexp»",
    "replacement": r"""«part»  «string»  '<\0>'  '\1\2'  '\k<x>'  '\`\&'  '\\\\'  "\\'" """,
    "group": '0  1  2  -1  "x"  :y',
    "match": r'"«word»ab «word»".match(/(?<x>\w)(?<y>«atom»)?/)  "«word»a«word»".match(/(«atom»)?(a)(.)?/)',
    "directive": "s  s  d  d  f  x  X  o  b  e  g  p  c  %",
    "flags": r"-5  05  +  \s  .2  8.3  \#  +08.1  1$  <a>",
    "format": '"%«directive»"  "%«flags»«directive»"  "a%«flags»«directive» %s"  "%{a}"',
    "packing": '"C*"  "c2"  "n*"  "N"  "vV"  "H*"  "B8"  "a2A3"  "Z*"  "m"  "m0"  "U*"  "Q>"  "l<"',
    "encoding": '"UTF-8"  "ASCII-8BIT"  Encoding::UTF_8  Encoding::BINARY',
    "strings": "[«part…»]  [«string…»]",
    "pair": "[«key», «scalar»]",
    "pairs": "[«pair…»]",
    "array": """[«count…»]  [«index…»]  [«number…»]  «strings»  «strings»  [«scalar…»]  [«scalar…»]  «pairs»
        [«count», [«part», [«scalar…»]], nil]  [«hash», «hash»]  [«key…»].freeze  [*1..14]""",
    "entry": "«key» => «scalar»  «key» => «count»  «part» => «count»  «key» => [«count…»]  «key» => {a: «part»}",
    "hash": """{«entry…»}  {«entry…»}  {«entry…»}  {"b" => «count», "a" => «count»}  {a: «scalar», b: «scalar»}
        {«entry…»}.freeze  Hash.new(«scalar»).update({«entry…»})""",
    "range": "(«index»..«index»)  («index»...«index»)  («count»..«index»)  («index»..)  (..«index»)",
    "span": """(«index»..«index»)  («index»...«index»)  (1..«count»)  (0...«count»)  «range»  ("a".."e")  ("x"..."ac")
        ("08".."11")  («count»..«digit».5)  (0.5...«count»)""",
    "set": "Set[«count…»]  Set[«key…»]  Set[«part…»]",
    "struct": "Struct.new(:a, :b).new(«scalar», «any»)",
    "enumerator": "«array».each  «array».each_with_index  «array».map  «array».select  «hash».each  «count».times",
    "enumerable": "«array»  «array»  «hash»  «hash»  («index»..«index»)  «set»  «enumerator»",
    "comparable": "«index»  «index»  «part»",
    "random": "Random.new(«integer»)",
    "algorithm": '"MD5"  "SHA256"',
    "address": '"10.1.«digit».0/16"  "192.168.7.«digit»"  "fe80::«digit»"',
    "url": '"https://a.example/b?c=«digit»"  "http://a.example/" + «part»',
    "version": '"1.«digit»"  "«digit».0.b"',
    "document": "«any».to_json  «string»",
    "class": "String  Integer  Numeric  Array  Hash  Comparable  Enumerable  NilClass",
    "matcher": "«class»  «regexp»  «range»  «scalar»",
    "operator": ":+  :+  :*  :-  :|",
    "casing": ":ascii  :fold",
    "half": "half: :up  half: :even  half: :down",
    "stride": "by: «number», to: «number»  to: «index»  by: «index»",
    "quiet": "exception: false",
    "chomp": "chomp: true",
    "seeded": "random: «random»",
    # The bodies of blocks, which see their first argument as `x`, and the list of their calls as `got`.
    "mapping": "x  x  x.to_s  x.to_s.size  [x, «key»]  «scalar»",
    "counting": "[x, got.size]  got.size.odd?  got.size > 2  got.size % 3",
    "choice": "«mapping»  «mapping»  «counting»  x == «key»  x.to_s < «part»  «class» === x  $~.to_a.inspect",
}
FORMS = {kind: re.split(r"\s{2,}", forms.strip()) for kind, forms in GRAMMAR.items()}


class Values:
    def __init__(self, seed: str, plants: dict[str, str]) -> None:
        """`plants` has, for some kinds, a form that often replaces the usual ones."""
        self.random = Random(seed)
        self.plants = plants

    def expand(self, form: str) -> str:
        return re.sub("«([a-z]+)(…)?»", self.fill, form)

    def fill(self, hole: re.Match[str]) -> str:
        return ", ".join(self.of(hole[1]) for _ in range(self.random.randint(0, 5) if hole[2] else 1))

    def of(self, kind: str) -> str:
        if kind in self.plants and self.random.random() < 0.35:
            return self.plants[kind]
        return self.expand(self.random.choice(FORMS[kind]))
