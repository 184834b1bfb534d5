"""Writes Rust code that uses each public item in every way that a released program may.

Each use is one line that compiles on its own, so the compiler is the judge of what is compatible.
For example, `pub fn len(&self) -> usize` of `a::List` becomes

    fn f<'this>(a0: &'this a::List) -> usize { <a::List>::len(a0) }

It still compiles if the type moves behind a re-export, or if an argument becomes more general.
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace

from syntax import Generics, Unnameable, Writer, angled

from crates import Crate, Export, Json, Release, kind

# Programs cannot name these as bounds.
IGNORED_TRAITS = {"Drop", "Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"}

NONE = Generics()
STATIC = "'static"


def of_export(release: Release, export: Export) -> Iterator[str]:
    path, item = export.path, export.item
    writer = Writer(release, export.crate)
    if item is None or kind(item) in ("module", "macro", "variant"):
        yield f"use {path} as _;"
        return
    details = item["inner"][kind(item)]
    match kind(item):
        case "function":
            yield call(writer, path, details, NONE)
        case "constant":
            yield constant(writer, path, details, NONE)
        case "static":
            yield f"fn f() {{ same::<{replace(writer, elided=STATIC).type(details['type'])}>(&&{path}) }}"
        case "type_alias":
            yield same_type(path, writer.type(details["type"]), writer.generics(details["generics"]))
        case "struct" | "enum":
            yield from data_type(writer, path, item)
        case "trait":
            yield from trait(writer, path, details)
        case other:
            raise SystemExit(f"cannot check `{path}`, which is a {other}")


def same_type(path: str, other: str, generics: Generics) -> str:
    own = path + angled(generics.names())
    return f"fn f{generics.declared()}(it: &{own}){generics.where()} {{ same::<{other}>(&it) }}"


def constant(writer: Writer, path: str, details: Json, outer: Generics) -> str:
    type_ = replace(writer, elided=STATIC).type(details["type"])
    return f"fn f{outer.declared()}() -> {type_}{outer.where()} {{ const {{ {path} }} }}"


def signature(writer: Writer, function: Json, outer: Generics, name: str) -> str:
    """Writes a free function with the signature of `function`, which may be a method."""
    inputs = function["sig"]["inputs"]
    generics = outer + writer.generics(function["generics"])
    parameters = [writer.type(type_) for _, type_ in inputs]
    result_writer = writer
    # An elided lifetime in a method's result is that of `&self`. A free function has to name it.
    if inputs and inputs[0][0] == "self" and (reference := inputs[0][1].get("borrowed_ref")):
        result_writer = replace(writer, elided=reference["lifetime"] or "'this")
        parameters[0] = result_writer.type(inputs[0][1])
        if not reference["lifetime"]:
            generics += Generics(("'this",))
    declared = ", ".join(f"a{at}: {type_}" for at, type_ in enumerate(parameters))
    output = function["sig"]["output"]
    result = f" -> {result_writer.type(output)}" if output else ""
    return f"fn {name}{generics.declared()}({declared}){result}{generics.where()}"


def call(writer: Writer, path: str, function: Json, outer: Generics) -> str:
    types = [it for it in writer.generics(function["generics"]).names() if it[0] != "'"]
    turbofish = f"::{angled(types)}" if types else ""
    arguments = ", ".join(f"a{at}" for at in range(len(function["sig"]["inputs"])))
    const = "const " if function["header"]["is_const"] else ""
    return f"{const}{signature(writer, function, outer, 'f')} {{ {path}{turbofish}({arguments}) }}"


def data_type(writer: Writer, path: str, item: Json) -> Iterator[str]:
    """A pattern without `..` or `_` fails if a field or a variant is added."""
    details = item["inner"][kind(item)]
    generics = writer.generics(details["generics"])
    own = path + angled(generics.names())
    writer = replace(writer, self_type=own)
    yield same_type(path, writer.name(item["id"]) + angled(generics.names()), generics)
    if kind(item) == "struct":
        arms = [arm(writer, path, item)]
    else:
        # This does not compile for a type alias.
        yield f"use {path}::*;"
        variants = map(writer.crate.item, details["variants"])
        arms = [arm(writer, f"{path}::{it['name']}", it) for it in variants]
        if "non_exhaustive" in item["attrs"]:
            arms.append("_ => {}")
    yield f"fn f{generics.declared()}(it: &{own}){generics.where()} {{ match *it {{ {' '.join(arms)} }} }}"


def arm(writer: Writer, path: str, item: Json) -> str:
    """Matches a struct or a variant, and checks the type of each public field."""
    shape = item["inner"][kind(item)]["kind"]
    is_open = "non_exhaustive" in item["attrs"]
    if isinstance(shape, str):
        return f"{path} {{ .. }} => {{}}" if is_open else f"{path} => {{}}"
    [(form, content)] = shape.items()
    numbers = content if form == "tuple" else content["fields"]
    is_open |= None in numbers if form == "tuple" else content["has_stripped_fields"]
    fields = [writer.crate.item(number) for number in numbers if number is not None]
    checks = [f"same::<{writer.type(it['inner']['struct_field'])}>(&_{it['name']});" for it in fields]
    if form == "tuple" and not is_open:
        pattern = "(" + ", ".join(f"ref _{it['name']}" for it in fields) + ")"
    else:
        parts = [f"{it['name']}: ref _{it['name']}" for it in fields] + [".."] * is_open
        pattern = " { " + ", ".join(parts) + " }"
    return f"{path}{pattern} => {{ {' '.join(checks)} }}"


def trait(writer: Writer, path: str, details: Json) -> Iterator[str]:
    generics = writer.generics(details["generics"])
    own = path + angled(generics.names())
    members = [writer.crate.item(number) for number in details["items"]]
    if details["is_dyn_compatible"] and all(kind(it) == "function" for it in members):
        yield f"fn f{generics.declared()}(_: &dyn {own}){generics.where()} {{}}"
    caller = replace(writer, self_type="This")
    # A trait is sealed if no program can name a supertrait, or a type in a required member.
    is_sealed = False
    for member in members:
        try:
            yield of_member(caller, f"<This as {own}>", member, generics + Generics(("This",), (f"This: {own}",)))
        except Unnameable:
            if not is_required(member):
                raise
            is_sealed = True
    try:
        supertraits = writer.bounds(details["bounds"])
    except Unnameable:
        is_sealed = True
    if is_sealed:
        return
    bounds = [f"Self: {supertraits}"]
    for member in members:
        if kind(member) == "assoc_type":
            bounds.append(f"This: {writer.bounds(member['inner']['assoc_type']['bounds'])}")
    generics += Generics(("This",), tuple(bounds))
    # A program may implement only the required members, or all of them.
    for chosen in ([it for it in members if is_required(it)], members):
        body = " ".join(implemented(writer, member) for member in chosen)
        yield f"struct S<This>(This); impl{generics.declared()} {own} for S<This>{generics.where()} {{ {body} }}"


def is_required(member: Json) -> bool:
    details = member["inner"][kind(member)]
    default = {"function": "has_body", "assoc_const": "value", "assoc_type": "type"}[kind(member)]
    return not details[default]


def implemented(writer: Writer, member: Json) -> str:
    name, details = member["name"], member["inner"][kind(member)]
    if kind(member) == "assoc_type":
        return f"type {name} = This;"
    if kind(member) == "assoc_const":
        return f"const {name}: {replace(writer, elided=STATIC).type(details['type'])} = loop {{}};"
    inputs = details["sig"]["inputs"]
    parameters = [f"{'self' if it == 'self' else '_'}: {writer.type(type_)}" for it, type_ in inputs]
    generics = writer.generics(details["generics"])
    output = details["sig"]["output"]
    result = f" -> {writer.type(output)}" if output else ""
    return f"fn {name}{generics.declared()}({', '.join(parameters)}){result}{generics.where()} {{ loop {{}} }}"


def of_member(writer: Writer, owner: str, member: Json, outer: Generics) -> str:
    path, details = f"{owner}::{member['name']}", member["inner"][kind(member)]
    match kind(member):
        case "function":
            return call(writer, path, details, outer)
        case "assoc_const":
            return constant(writer, path, details, outer)
    return f"fn f{outer.declared()}(_: &{path}){outer.where()} {{}}"


def of_implementations(release: Release, crate: Crate, unchecked: set[str]) -> Iterator[str]:
    """Uses the methods and the traits of a crate's types, including `Send` and `Sync`."""
    traits = defaultdict(list)
    for item in crate.doc["index"].values():
        block = item["inner"].get("impl")
        if not block or item["crate_id"] != 0 or block["blanket_impl"] or block["is_negative"]:
            continue
        if block["trait"] and crate.definition(block["trait"]["id"])[-1] in IGNORED_TRAITS:
            continue
        try:
            header = Writer(release, crate, elided="'header")
            own = header.type(block["for"])
            writer = Writer(release, crate, self_type=own)
            generics = writer.generics(block["generics"])
            members = [crate.item(number) for number in block["items"]]
            bound = trait_bound(replace(header, self_type=own), block["trait"], members)
            if "'header" in own + bound:
                generics += Generics(("'header",))
            if bound:
                traits[own, generics].append(bound)
            else:
                yield from [of_member(writer, f"<{own}>", member, generics) for member in members]
        except Unnameable as error:
            unchecked.add(str(error))
    for (own, generics), bounds in traits.items():
        needs = generics + Generics((), (f"{own}: {' + '.join(sorted(bounds))}",))
        # The argument brings the bounds that the type implies, such as `T: 'a` for `&'a T`.
        yield (
            f"fn needs{needs.declared()}(_: &{own}){needs.where()} {{}} "
            f"fn f{generics.declared()}(it: &{own}){generics.where()} {{ needs::<{', '.join(generics.names())}>(it) }}"
        )


def trait_bound(writer: Writer, path: Json | None, members: list[Json]) -> str:
    if not path:
        return ""
    types = [it for it in members if kind(it) == "assoc_type"]
    return writer.path(path, tuple(f"{it['name']} = {writer.type(it['inner']['assoc_type']['type'])}" for it in types))
