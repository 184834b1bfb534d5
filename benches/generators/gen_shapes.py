#!/usr/bin/env python3
"""Writes repositories with the shapes that make real ones slow.

    benches/generators/gen_shapes.py DIRECTORY

* `wide`: a Terraform root with 178 calls of local modules, in four workspaces. Most arguments are unknown strings.
* `backend`: a Puppet site whose levels are a function in Ruby, with a node definition for each of 300 roles.
* `certname`: a Puppet site whose main manifest takes the variables of its levels from the name of the host.
* `patterns`: a Puppet site with a level in Ruby that matches the host's name against patterns. Its Ruby also reads
  a large file with aliases. Each of 300 roles has a node definition.
* `paths`: a Puppet site with 120 paths, of which most name no file.
"""

import sys
from pathlib import Path

CALLS = 178
MODULES = 20
WORKSPACES = ["development", "test", "preproduction", "production"]
ROLES = 300
PROFILES = 40
PARAMETERS = 15
LOCATIONS = ["ams", "bgo", "fra", "osl", "sto", "waw"]

BACKEND = """\
require 'yaml'

Puppet::Functions.create_function(:by_namespace) do
  def by_namespace(key, options, context)
    return context.cached_value(key) if context.cache_has_key(key)
    file = File.join(options['path'], *key.split('::')[0..-2]) + '.yaml'
    context.not_found unless File.exist?(file)
    values = context.cached_file_data(file) { |text| YAML.safe_load(text) }
    context.not_found unless values.key?(key)
    context.cache(key, context.interpolate(values[key]))
  end
end
"""

BY_PATTERN = """\
require 'yaml'

Puppet::Functions.create_function(:by_pattern) do
  def by_pattern(key, options, context)
    sections = context.cached_file_data(options['path']) { |text| YAML.load(text) }
    sections.each_value do |section|
      next unless section.key?(key) && Regexp.new(section['pattern']).match?(options['host'])
      return context.interpolate(section[key])
    end
    context.not_found
  end
end
"""

MEMBERS_OF = """\
require 'yaml'

Puppet::Functions.create_function(:members_of) do
  def members_of(team)
    YAML.load_file(File.join(__dir__, '../../../files/teams.yaml'))[team]['members']
  end
end
"""

FROM_NAME = """\
$parts = split(split($trusted['certname'], '[.]')[0], '-')
$location = $parts[0]
$role = $parts[1]
case $facts['os']['family'] {
  'RedHat': { $platform = 'el' }
  default: { $platform = downcase($facts['os']['family']) }
}
$release = "${platform}${facts['os']['release']['major']}"
$mode = if $facts['is_installer'] { 'install' } else { 'default' }
lookup("classes.${mode}", Array, 'deep', []).include
"""


def write(top: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)


def function_module() -> str:
    text = "".join(f'variable "{name}" {{}}\n' for name in ["name", "role", "memory", "tags", "buckets"])
    text += 'locals {\n  timeout = 900\n  prefix  = "${var.name}-${terraform.workspace}"\n}\n'
    text += 'data "aws_caller_identity" "this" {}\n'
    for number in range(8):
        text += f"""\
resource "aws_lambda_function" "f{number}" {{
  function_name = "${{local.prefix}}-{number}"
  role          = var.role
  memory_size   = var.memory
  timeout       = local.timeout
  image_uri     = "${{data.aws_caller_identity.this.account_id}}.example.com/${{var.name}}:{number}"
  layers        = [for bucket in var.buckets : "${{bucket.arn}}/${{var.name}}/*"]
  tags          = merge(var.tags, {{ Name = "${{local.prefix}}-{number}" }})
  lifecycle {{
    ignore_changes = [image_uri]
  }}
}}
"""
    return text + 'output "arn" {\n  value = aws_lambda_function.f0.arn\n}\n'


def wide(top: Path) -> None:
    sizes = ", ".join(f"{name} = {128 << at}" for at, name in enumerate(WORKSPACES))
    main = 'terraform {\n  backend "s3" {}\n}\n'
    main += f"locals {{\n  sizes  = {{ {sizes} }}\n  memory = local.sizes[terraform.workspace]\n"
    main += '  tags   = { team = "data", stage = terraform.workspace }\n}\n'
    for number in range(CALLS):
        main += f"""\
resource "aws_iam_role" "r{number}" {{
  name = "job-{number}"
}}
resource "aws_s3_bucket" "b{number}" {{
  bucket = "job-{number}-${{terraform.workspace}}"
}}
module "job{number}" {{
  source  = "./modules/function{number % MODULES}"
  name    = "job-{number}"
  role    = aws_iam_role.r{number}.arn
  memory  = local.memory + {number}
  tags    = local.tags
  buckets = [aws_s3_bucket.b{number}, aws_s3_bucket.b0]
}}
"""
    write(top, {f"modules/function{at}/main.tf": function_module() for at in range(MODULES)} | {"main.tf": main})


def profiles() -> dict[str, str]:
    files = {}
    for number in range(PROFILES):
        parameters = ", ".join(f"$p{at} = 'default'" for at in range(PARAMETERS))
        body = "".join(f"  file {{ '/etc/p{number}/{at}': content => $p{at} }}\n" for at in range(PARAMETERS))
        files[f"modules/profile/manifests/p{number}.pp"] = f"class profile::p{number} ({parameters}) {{\n{body}}}\n"
    return files


def profiles_of(role: int) -> list[str]:
    """Half of them are the same for all roles."""
    own = {PROFILES // 4 + (role + 3 * step) % (PROFILES * 3 // 4) for step in range(PROFILES // 4)}
    return [f"profile::p{number}" for number in [*range(PROFILES // 4), *sorted(own)]]


def backend(top: Path) -> None:
    levels = [f"  - {{name: {it}, lookup_key: by_namespace, path: {it}}}\n" for it in ["private", "site", "common"]]
    files = profiles() | {"lib/puppet/functions/by_namespace.rb": BACKEND, "manifests/site.pp": ""}
    files["hiera.yaml"] = "version: 5\nhierarchy:\n  - {name: role, path: 'role/%{role}.yaml'}\n" + "".join(levels)
    for number in range(PROFILES):
        for level in "private", "site", "common":
            files[f"data/{level}/profile/p{number}.yaml"] = f"profile::p{number}::p{len(level)}: {level}\n"
    for role in range(ROLES):
        classes = ", ".join(profiles_of(role))
        files[f"modules/role/manifests/r{role}.pp"] = f"class role::r{role} {{\n  include {classes}\n}}\n"
        files[f"data/role/r{role}.yaml"] = f"profile::p0::p0: r{role}\n"
        files["manifests/site.pp"] += f"node /^r{role}-\\d/ {{\n  $role = 'r{role}'\n  include role::r{role}\n}}\n"
    write(top, files)


def certname(top: Path) -> None:
    paths = ["%{location}/roles/%{role}", "roles/%{role}", "%{location}/common", "modes/%{mode}", "os/%{release}"]
    levels = "".join(f"  - {{name: l{at}, path: '{path}.yaml'}}\n" for at, path in enumerate([*paths, "common"]))
    files = profiles() | {"manifests/site.pp": FROM_NAME, "hiera.yaml": f"version: 5\nhierarchy:\n{levels}"}
    files["data/common.yaml"] = "profile::p1::p0: '%{platform}-%{location}'\n"
    files["data/modes/install.yaml"] = "profile::p2::p0: install\n"
    files["data/os/el9.yaml"] = "profile::p3::p0: el9\n"
    for role in range(ROLES // 3):
        files[f"data/roles/r{role}.yaml"] = f"classes:\n  default: [{', '.join(profiles_of(role))}]\n"
        for location in LOCATIONS:
            files[f"data/{location}/roles/r{role}.yaml"] = f"profile::p0::p0: {location}-r{role}\n"
            files[f"data/{location}/common.yaml"] = f"profile::p4::p0: {location}\n"
    write(top, files)


def patterns(top: Path) -> None:
    levels = (
        "  - {name: pattern, lookup_key: by_pattern, path: patterns.yaml, options: {host: '%{trusted.certname}'}}\n"
    )
    files = profiles() | {"hiera.yaml": f"version: 5\nhierarchy:\n{levels}  - {{name: common, path: common.yaml}}\n"}
    files["data/common.yaml"] = "profile::p1::p0: common\n"
    files["modules/teams/lib/puppet/functions/by_pattern.rb"] = BY_PATTERN
    files["modules/teams/lib/puppet/functions/members_of.rb"] = MEMBERS_OF
    sections = nodes = teams = ""
    for role in range(ROLES):
        members = "".join(f"    - user{role}-{at}\n" for at in range(20))
        teams += f"team{role}:\n  members: &team{role}\n{members}oncall{role}:\n  members: *team{role}\n"
        nodes += f"node /^r{role}-\\d/ {{\n  include role::r{role}\n}}\n"
        body = f"  include {', '.join(profiles_of(role))}\n  user {{ members_of('oncall{role}'): }}\n"
        files[f"modules/role/manifests/r{role}.pp"] = f"class role::r{role} {{\n{body}}}\n"
        if role % 5 == 0:
            sections += f"r{role}:\n  pattern: '^r{role}-'\n  profile::p0::p0: r{role}\n"
    write(
        top,
        files | {"data/patterns.yaml": sections, "manifests/site.pp": nodes, "modules/teams/files/teams.yaml": teams},
    )


def paths(top: Path) -> None:
    owners = ["site/%{site}/role/%{role}", "site/%{site}", "role/%{role}", "cluster/%{cluster}", "common"]
    details = ["", "/%{facts.os.family}", "/%{facts.os.family}/%{facts.os.release.major}", "/%{facts.virtual}"]
    listed = "".join(f"      - '{owner}{detail}.yaml'\n" for owner in owners for detail in reversed(details))
    directories = ["secrets", "private", "vendor", "staging", "generated", "data"]
    levels = "".join(f"  - name: {it}\n    datadir: {it}\n    paths:\n{listed}" for it in directories)
    files = profiles() | {"hiera.yaml": f"version: 5\nhierarchy:\n{levels}"}
    files["manifests/site.pp"] = "lookup('classes', Array, 'unique', []).include\n"
    files["data/common.yaml"] = "profile::p1::p0: common\n"
    for role in range(ROLES // 3):
        files[f"data/role/r{role}.yaml"] = f"classes: [{', '.join(profiles_of(role))}]\n"
        for location in LOCATIONS:
            files[f"data/site/{location}/role/r{role}.yaml"] = f"profile::p0::p0: {location}-r{role}\n"
    write(top, files)


if __name__ == "__main__":
    for shape in wide, backend, certname, patterns, paths:
        shape(Path(sys.argv[1], shape.__name__))
