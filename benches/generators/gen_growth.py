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
