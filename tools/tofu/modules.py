"""Generates modules that look like real ones and can be planned without a network.

They use the built-in `terraform_data`, and the provider `cloudinit` for nested blocks whose order matters.
"""

import random

WORDS = "api web cache queue edge batch auth search audit billing".split()
STRINGS = [
    '"eu-west-1"', '""', '"100%"', '"a \\"quoted\\" word"', '"$${literal}"', '"%%{ literal }"', '"größe"',
    '"line\\nbreak"', '"C:\\\\temp"', '"$"', '"true"', '"1.10"', "<<EOT\nplain $${text}\n  indented\nEOT",
]
# Each type with values that fit it.
TYPES = {
    "string": STRINGS,
    "number": ["0", "-1", "8080", "0.25", "1e3", "60 * 60", "12345678901234567890"],
    "bool": ["true", "false", "!true"],
    "list(string)": ["[]", '["a", "b"]', '[\n    "$${x}", # why\n    "y",\n  ]'],
    "map(number)": ["{}", '{ small = 1, "x-large" = 8 }', '{ "a.b" : 2, "$${k}" = 3 }'],
    "set(number)": ["[3, 1, 2]"],
    'object({\n    name = string # shown\n    port = optional(number, 80)\n    tag  = optional(string, "$${t}")\n  })': [
        '{ name = "x" }', '{\n    name = "y"\n    port = 443\n  }',
    ],
    "list(object({ from = number, to = number }))": ["[{ from = 1, to = 2 }, { from = 3, to = 4 }]"],
    "any": ["null", '{ "//" = "not a comment" }', '[1, "a", { b = null }]'],
}


class Module:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.variables, self.locals, self.resources, self.blocks = {}, [], [], []

    def files(self):
        """Returns the text of each file. Blocks come in any order, as they do after years of edits."""
        self.variable("name", "string", '"app"')
        self.variable("zones", "list(string)", '["a", "b"]')
        kinds = [self.variable, self.local, self.resource, self.resource, self.output, self.cloudinit, self.other]
        for number in range(self.random.randint(6, 16)):
            self.pick(kinds)(f"{self.pick(WORDS)}_{number}")
        self.random.shuffle(self.blocks)
        cut = self.random.randint(0, len(self.blocks))
        return {"main.tf": "\n".join(self.blocks[:cut]), "more.tf": "\n".join(self.blocks[cut:]), "versions.tf": VERSIONS}

    def pick(self, choices):
        return self.random.choice(list(choices))

    def some(self, *lines):
        return [line for line in lines if self.random.random() < 0.35]

    def add(self, header, lines):
        self.blocks.append(self.pick(["", "", "# Ask the owner first.\n"]) + block(header, lines) + "\n")

    def string(self):
        return self.pick([
            self.pick(STRINGS[:-1]), "var.name", '"${var.name}"', f'"${{var.name}}-{self.pick(WORDS)}"',
            'join(",", var.zones)', '"%{ if var.name == "" }none%{ else }${upper(var.name)}%{ endif }"',
            'length(var.zones) > 1 ? "many" : "one"', '"${var.name}$"', '"${length(var.zones)}"',
            "<<-EOT\n    #!/bin/sh\n    %{ for zone in var.zones ~}\n    echo \"${zone}\" $${HOME} \\n\n    %{ endfor ~}\n  EOT",
            '(\n    var.name != "" # set\n    ? var.name\n    : "none"\n  )', 'format("%s/%03d", var.name, 7)',
        ])

    def value(self, depth=0):
        references = [f"var.{it}" for it in self.variables] + [f"local.{it}" for it in self.locals]
        kind = self.random.randint(0, 5 if depth < 2 else 3)
        if kind == 4:
            return "[\n" + "".join(f"({self.value(depth + 1)}\n),\n" for _ in range(self.random.randint(0, 3))) + "]"
        if kind == 5:
            keys = self.random.sample(["Name", '"k8s.io/role"', "(var.name)", '"${var.name}-id"', "type", "dynamic"], 3)
            return "{\n" + "".join(f"{key} = {self.value(depth + 1)}\n" for key in keys) + "}"
        return [self.string(), self.pick(references), self.pick(self.pick(TYPES.values())), self.pick([
            "[for zone in var.zones : upper(zone) if zone != \"\"]", "{ for i, zone in var.zones : zone => i }",
            'merge({ a = 1 }, { b = "2" })', "var.zones[*]", "-length(var.zones)", "[{ port = 80 }, { port = 443 }]",
            'jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow" }] })', "{ a = 1, a = 2 }",
        ])][kind]

    def condition(self, name):
        return block(name, ['condition = var.name != "-"', 'error_message = "The name ${var.name} is not allowed."'])

    def variable(self, name, type=None, default=None):
        type = type or self.pick(TYPES)
        self.variables[name] = type
        check = block("validation", [f"condition = can(var.{name})", 'error_message = "It must be valid."'])
        lines = [f"type = {type}", f"default = {default or self.pick(TYPES[type])}"]
        self.add(f'variable "{name}"', lines + self.some(f"description = {self.pick(STRINGS)}", check, check))

    def local(self, name):
        self.add("locals", [f"{name} = {self.value()}"])
        self.locals.append(name)

    def output(self, name):
        lines = self.some(f"description = {self.pick(STRINGS)}", self.condition("precondition"), *self.depends_on())
        self.add(f'output "{name}"', [f"value = {self.value()}"] + lines)

    def depends_on(self):
        return [f"depends_on = [\n    {self.pick(self.resources)},\n  ]"] if self.resources else []

    def resource(self, name):
        lines = [f"input = {self.value()}"] + self.pick([[], [], ["count = 2"], ["for_each = toset(var.zones)"]])
        lifecycle = self.some(
            "create_before_destroy = true", self.pick(["destroy = false", 'prevent_destroy = var.name == "live"']), self.condition("precondition"), self.condition("postcondition"),
            "ignore_changes = " + self.pick(["all", "[input]", '[input["a"], triggers_replace]']),
            *[f"replace_triggered_by = [{it}]" for it in self.resources[-1:]],
        )
        provisioners = self.some(
            block('provisioner "local-exec"', [f"command = {self.string()}"]),
            block('provisioner "file"', ['content = "x"', 'destination = "/x"', block("connection", ['host = "h"'])]),
            block('provisioner "local-exec"', ['command = "true"', "when = destroy", "on_failure = continue"]),
        )
        lines += self.some(f"triggers_replace = {self.value()}", block("lifecycle", lifecycle), *self.depends_on())
        self.add(f'resource {self.pick(["terraform_data", chr(34) + "terraform_data" + chr(34)])} "{name}"', lines + provisioners)
        self.resources.append(f"terraform_data.{name}")

    def cloudinit(self, name):
        parts = [block("part", ['content = "first"'])]
        for _ in range(self.random.randint(0, 3)):
            iterator = self.pick(["part", "zone"])
            content = block("content", [f'content = "${{{iterator}.key}}: ${{{iterator}.value}}"'])
            dynamic = block('dynamic "part"', ["for_each = var.zones", content] + ["iterator = zone"] * (iterator == "zone"))
            parts.append(self.pick([dynamic, block("part", [f"content = {self.string()}"])]))
        self.random.shuffle(parts)
        self.add(f'data "cloudinit_config" "{name}"', ["gzip = false"] + self.some("provider = cloudinit") + parts)
        self.add(f'output "{name}"', [f"value = data.cloudinit_config.{name}.rendered"])

    def other(self, name):
        self.add(*self.pick([
            ("moved", [f"from = terraform_data.old_{name}", f'to = terraform_data.new_{name}["a"]']),
            ("removed", [f"from = terraform_data.gone_{name}", block("lifecycle", ["destroy = false"])]),
            (f'check "{name}"', [self.condition("assert")]),
            (f'module "{name}"', ['source = "../leaf"', f"input = {self.value()}", "providers = { cloudinit.west = cloudinit }"]),
        ]))


def block(header, lines):
    return header + " {\n" + "".join(f"  {line}\n" for line in lines) + "}"


PROVIDER = 'source = "hashicorp/cloudinit"'
VERSIONS = block("terraform", ['required_version = ">= 1.6"', block("required_providers", [f"cloudinit = {{ {PROVIDER} }}"])]) + "\n"
# The module that the others call.
LEAF = {"main.tf": VERSIONS.replace(PROVIDER, PROVIDER + ", configuration_aliases = [cloudinit.west]") + 'variable "input" {}\n'}
