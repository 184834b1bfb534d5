"""Returns the files of repositories that grow in one direction. Each has one line with `CHANGED`, for a diff."""

import json

Files = dict[str, str]

CHANGED = "4711"
ENVIRONMENTS = ["dev", "test", "staging", "prod"]


def number_for(position: int) -> str:
    return CHANGED if position == 0 else "80"


def sites(count: int) -> Files:
    """Sites of three kinds, each with its own site file."""
    files: Files = {}
    for at in range(count):
        port = number_for(at)
        own = [
            {
                "strata.toml": '[site]\nconfig = "hiera.yaml"\nfacts = "facts"\n',
                "hiera.yaml": "version: 5\nhierarchy: [{name: Common, path: common.yaml}]\n",
                "data/common.yaml": f"port: {port}\n",
                "facts/web1.yaml": "role: web\n",
                "manifests/site.pp": "notify { 'port': message => lookup('port') }\n",
            },
            {
                "strata.toml": '[[stack]]\ndirectory = "app"\n',
                "app/main.tf": 'variable "port" {}\nresource "terraform_data" "app" {\n  input = var.port\n}\n',
                "app/terraform.tfvars": f"port = {port}\n",
            },
            {
                "strata.toml": '[[settings]]\nname = "live"\nfiles = ["default.yaml", "live.yaml"]\n',
                "default.yaml": "port: 1\n",
                "live.yaml": f"port: {port}\n",
            },
        ][at % 3]
        files |= {f"teams/team{at}/{name}": text for name, text in own.items()}
    return files


def addresses(count: int) -> Files:
    """An inventory of Ansible, in which each host lists the addresses of all."""
    hosts = "".join(f"web{at} ansible_host=10.0.{at // 250}.{at % 250 + 1}\n" for at in range(count))
    shared = """\
addresses: "{{ groups['web'] | map('extract', hostvars, 'ansible_host') | list }}"
allowed: "{% for host in groups['web'] %}{{ hostvars[host].ansible_host }}:{{ peer_port }} {% endfor %}"
peer_port: 7000
url: "https://{{ inventory_hostname }}:{{ port }}"
port: 80
"""
    return {
        "ansible.cfg": "[defaults]\ninventory = hosts\n",
        "hosts": f"[web]\n{hosts}",
        "group_vars/web.yml": shared,
        "host_vars/web0.yml": f"port: {CHANGED}\n",
        "site.yml": "- hosts: web\n  roles: [app]\n",
        "roles/app/tasks/main.yml": "- template: {src: app.j2, dest: /etc/app}\n",
        "roles/app/templates/app.j2": "url {{ url }}\nallow {{ allowed }}\n",
    }


def charts(count: int) -> Files:
    files = {}
    for at in range(count):
        files[f"charts/app{at}/Chart.yaml"] = f"apiVersion: v2\nname: app{at}\nversion: 1.0.0\n"
        files[f"charts/app{at}/values.yaml"] = f"port: {number_for(at)}\n" + "".join(
            f"app{at}_{key}: 0\n" for key in range(20)
        )
        for value, name in enumerate(ENVIRONMENTS):
            files[f"charts/app{at}/values-{name}.yaml"] = "".join(f"app{at}_{key}: {value}\n" for key in range(20))
    return files


def modules(count: int) -> Files:
    """Modules of Spring Boot."""
    files = {}
    for at in range(count):
        resources = f"module{at}/src/main/resources"
        files[f"{resources}/application.yml"] = f"server:\n  port: {number_for(at)}\n"
        for name in ENVIRONMENTS:
            files[f"{resources}/application-{name}.yml"] = f"app:\n  name: {name}\n"
    return files


def spring_keys(count: int) -> Files:
    files = {"src/main/resources/application.properties": f"server.port={CHANGED}\n"}
    for name in ENVIRONMENTS:
        lines = "".join(f"app.features.feature-{at}={name}\n" for at in range(count))
        files[f"src/main/resources/application-{name}.properties"] = lines
    return files


def aspnet_keys(count: int) -> Files:
    files = {"appsettings.json": f'{{"Port": {CHANGED}}}\n'}
    for name in ENVIRONMENTS:
        features = {f"Feature{at}": name for at in range(count)}
        files[f"appsettings.{name}.json"] = json.dumps({"Features": features}, indent=2)
    return files


def stacks(count: int) -> Files:
    module = 'variable "port" {}\nresource "terraform_data" "app" {\n  count = 20\n  input = var.port\n}\n'
    files = {"modules/app/main.tf": module}
    for at in range(count):
        call = f'module "app" {{\n  source = "../../modules/app"\n  port   = {number_for(at)}\n}}\n'
        files[f"stacks/app{at}/main.tf"] = 'terraform {\n  backend "s3" {}\n}\n' + call
    return files


def units(count: int) -> Files:
    """Units of Terragrunt, each of which depends on the one with half its number."""
    files = {
        "root.hcl": 'terraform {\n  source = "${get_repo_root()}/modules//app"\n}\n',
        "modules/app/main.tf": 'variable "port" {}\nvariable "peer" {}\noutput "port" {\n  value = var.port\n}\n',
    }
    for at in range(count):
        text = 'include {\n  path = find_in_parent_folders("root.hcl")\n}\n'
        peer = "0"
        if at > 0:
            text += f'dependency "peer" {{\n  config_path = "../app{at // 2}"\n}}\n'
            peer = "dependency.peer.outputs.port"
        port = number_for(count - 1 - at)
        files[f"live/app{at}/terragrunt.hcl"] = text + f"inputs = {{\n  port = {port}\n  peer = {peer}\n}}\n"
    return files


def roles(count: int) -> Files:
    """Roles of Ansible, each with a template and a handler, for ten hosts."""
    files = {
        "ansible.cfg": "[defaults]\ninventory = hosts\n",
        "hosts": "[web]\nweb[0:9]\n",
        "site.yml": "- hosts: web\n  roles:\n" + "".join(f"  - app{at}\n" for at in range(count)),
    }
    for at in range(count):
        own = {
            "defaults/main.yml": f"app{at}_port: {number_for(at)}\n",
            "tasks/main.yml": f"- template: {{src: app.j2, dest: /etc/app{at}}}\n  notify: restart app{at}\n",
            "handlers/main.yml": f"- name: restart app{at}\n  service: {{name: app{at}, state: restarted}}\n",
            "templates/app.j2": f"listen {{{{ inventory_hostname }}}}:{{{{ app{at}_port }}}}\n",
        }
        files |= {f"roles/app{at}/{name}": text for name, text in own.items()}
    return files


def schemas(count: int) -> Files:
    """Charts with a schema and a password each."""
    files = charts(count)
    for at in range(count):
        properties = {f"app{at}_{key}": {"type": "integer"} for key in range(20)}
        files[f"charts/app{at}/values.schema.json"] = json.dumps({"properties": properties})
        files[f"charts/app{at}/values-prod.yaml"] += f"password: orchid-{at}-tulip\n"
    return files


def secrets(count: int) -> Files:
    """A Hiera tree with passwords, and with a copy of each in another value."""
    common = f"port: {CHANGED}\n"
    for at in range(count):
        common += f"app{at}::password: orchid-{at}-tulip\napp{at}::backup: dump orchid-{at}-tulip\n"
    return {
        "strata.toml": '[site]\nconfig = "hiera.yaml"\nfacts = "facts"\n',
        "hiera.yaml": "version: 5\nhierarchy: [{name: Common, path: common.yaml}]\n",
        "data/common.yaml": common,
        "facts/web1.yaml": "role: web\n",
        "facts/db1.yaml": "role: db\n",
    }


def project(count: int) -> Files:
    """A layered project, in which each host has a layer and twenty files."""
    main = 'variable "port" {\n  type = number\n}\n'
    for at in range(20):
        main += f'resource "file" "app{at}" {{\n  path    = "/etc/app{at}"\n  content = "${{var.port}}"\n}}\n'
    files = {
        "strata.toml": '[site]\ndata-hierarchy = "layers/hierarchy.yaml"\nfacts = "facts"\n',
        "main.hcl": main,
        "layers/hierarchy.yaml": "layers:\n  - path: hosts/${facts.name}.yaml\n",
    }
    for at in range(count):
        files[f"facts/web{at}.yaml"] = f"name: web{at}\n"
        files[f"layers/hosts/web{at}.yaml"] = f"port: {number_for(at)}\n"
    return files
