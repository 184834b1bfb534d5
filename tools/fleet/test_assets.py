"""Assets from a web server and from S3."""

import hashlib

from lab import AWS, Lab
from servers import S3, WEB, web

CONTENT = b"\x00\xff a program"
SHA256 = hashlib.sha256(CONTENT).hexdigest()


def configure(lab: Lab, address: str, sha256: str = SHA256, more: str = "") -> None:
    lab.configure(1, f'resource "file" "a" {{\npath = "/srv/a"\nsource = asset("{address}", "{sha256}")\n}}\n{more}')


def test_an_asset_is_fetched_once_and_only_after_validation(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    lab.host("web2").with_facts()
    (lab.work / "home/a").write_bytes(CONTENT)
    server, address = web(lab, lab.work / "home"), f"{WEB}/a?token=planted-url-secret"
    compile_all = ["compile", ".", "--out-dir", "out", "--replace"]

    configure(lab, f"{WEB}/a", "abc")
    lab.strata(*compile_all).exits(2).says("error[config-asset]")
    configure(lab, address, more='output "wrong" { value = 1 + "a" }')
    lab.strata(*compile_all).exits(2)
    configure(lab, f"{WEB}/planted-path-secret")
    lab.strata(*compile_all, "--offline").exits(1).says(SHA256)
    configure(lab, address)
    lab.strata("validate", ".", "--strict").exits(0)
    lab.strata(*compile_all, "--offline").exits(1).says("config-asset-fetch")
    assert "GET" not in server.log()
    lab.strata(*compile_all).exits(0)
    assert server.log().count("GET") == 1
    configure(lab, address, "0" * 64)
    lab.strata(*compile_all).exits(1).says("has another SHA-256", SHA256)

    server.kill()
    lab.jobs.remove(server)
    configure(lab, address)
    lab.publish(lab.store, "--offline").exits(0)
    host.once(lab.store).exits(0)
    assert host.path("/srv/a").read_bytes() == CONTENT


def test_the_cache_knows_the_address_of_an_asset(lab: Lab) -> None:
    lab.host("web1").with_facts()
    (lab.work / "home/old").write_bytes(CONTENT)
    (lab.work / "home/new").write_bytes(b"the next version")
    web(lab, lab.work / "home")
    compile_all = ["compile", ".", "--out-dir", "out", "--replace"]

    configure(lab, f"{WEB}/old", more=f'output "copied" {{ value = asset("{WEB}/new", "{SHA256}") }}')
    lab.strata(*compile_all).exits(1).says("has another SHA-256", "main.hcl:")
    configure(lab, f"{WEB}/old")
    lab.strata(*compile_all).exits(0)
    configure(lab, f"{WEB}/old".replace("://", "://user:planted-login-secret@"))
    lab.strata(*compile_all, "--offline").exits(0)
    configure(lab, f"{WEB}/new")
    lab.strata(*compile_all, "--offline").exits(1)

    # An earlier release has kept no addresses.
    lab.sh("rm -r ~/.cache/strata/assets/*.addresses")
    lab.strata(*compile_all).exits(1).says("has another SHA-256")
    configure(lab, f"{WEB}/gone")
    lab.strata(*compile_all).exits(1).says("config-asset-fetch")
    configure(lab, f"{WEB}/old")
    lab.strata(*compile_all, "--offline").exits(1).says("config-asset-fetch")
    lab.strata(*compile_all).exits(0)
    lab.strata(*compile_all, "--offline").exits(0)


def test_s3_credentials_come_from_a_profile(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    (lab.work / "a").write_bytes(CONTENT)
    S3(lab).curl("fleet/tools/a%20b", "-T", lab.work / "a").exits(0)
    configure(lab, "s3://fleet/tools/a b")
    for name in ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]:
        del lab.env[name]
    lab.publish(lab.store).exits(1).says("config-asset-fetch")

    (lab.work / "home/.aws").mkdir()
    profile = f"[ci]\naws_access_key_id = lab\naws_secret_access_key = {AWS['AWS_SECRET_ACCESS_KEY']}\n"
    (lab.work / "home/.aws/credentials").write_text(profile)
    lab.env["AWS_PROFILE"] = "ci"
    lab.publish(lab.store).exits(0)
    host.once(lab.store).exits(0)
    assert host.path("/srv/a").read_bytes() == CONTENT
