"""S3 stores: servers that fail or have quirks, and the settings of the AWS tools."""

import hashlib
import itertools
import json
import ssl
import threading
from urllib.parse import urljoin

from aws_mock import EXPIRATION, HANG_UP, Answer, AwsMock, Request, error, keys
from lab import AWS, Lab, Result
from servers import S3

VERSIONS = itertools.count(1)
ROLE = "arn:aws:iam::123456789012:role"


def publish(lab: Lab, *words: str, store: str = S3.store) -> Result:
    """Publishes a change."""
    (lab.site / "facts/web1.json").write_text('{"role": "web"}')
    (lab.site / "main.hcl").write_text(f'resource "file" "a" {{\npath = "/a"\ncontent = "{next(VERSIONS)}"\n}}')
    return lab.publish(store, *words)


def status(lab: Lab, *words: str) -> Result:
    return lab.strata("status", "--from", S3.store, *words)


def with_a_release(lab: Lab) -> AwsMock:
    mock = AwsMock()
    lab.env["AWS_ENDPOINT_URL"] = mock.url
    publish(lab).exits(0)
    return mock


def releases(lab: Lab, mock: AwsMock, *words: str) -> None:
    """Checks that `publish` makes exactly one release."""
    before = json.loads(mock.objects["prod/index"].splitlines()[0])
    publish(lab, *words).exits(0)
    assert json.loads(mock.objects["prod/index"].splitlines()[0])["sequence"] == before["sequence"] + 1


def test_passing_errors(lab: Lab) -> None:
    mock = with_a_release(lab)
    for method, path, answer in [
        ("PUT", "/objects/", HANG_UP),
        ("PUT", "/objects/", error(400, "RequestTimeout")),
        ("PUT", "/objects/", Answer(429)),
        ("GET", "/index", Answer(200, b"cut off", {"Content-Length": "99"})),
        ("GET", "/index", Answer(502, b"<html><hr></html>")),
        ("PUT", "/index", HANG_UP),
        ("PUT", "/index", error(200, "InternalError")),
        ("PUT", "/index", error(409, "ConditionalRequestConflict")),
    ]:
        mock.change(method, path, answer, times=1)
        releases(lab, mock)

    def lose_answer(request: Request) -> Answer:
        mock.answer(request)
        return HANG_UP

    lab.env["AWS_MAX_ATTEMPTS"] = "3"
    for times in [1, 3]:
        mock.change("PUT", "/index", lose_answer, times)
        releases(lab, mock)
    mock.change("GET", "/index", error(500, "InternalError"))
    status(lab).exits(1).says("500 InternalError")
    assert len(mock.requests) == 3

    def stay_silent(_: Request) -> Answer:
        threading.Event().wait()
        return HANG_UP

    mock.change("GET", "/index", stay_silent)
    status(lab, "--timeout", "1").exits(1).says("timed out")
    assert len(mock.requests) <= 2


def test_conditional_writes(lab: Lab) -> None:
    mock = with_a_release(lab)

    def want_bare_tags(request: Request) -> Answer:
        if tag := request.headers["If-Match"]:
            request.headers.replace_header("If-Match", f'"{tag}"')
        return mock.answer(request)

    def ignore_conditions(request: Request) -> Answer:
        del request.headers["If-Match"]
        return mock.answer(request)

    def reject_conditions(request: Request) -> Answer:
        return error(501, "NotImplemented") if request.headers["If-Match"] else mock.answer(request)

    def let_a_rival_win(request: Request) -> Answer:
        mock.objects["prod/index"] = b"a rival's"
        return want_bare_tags(request)

    mock.change("PUT", "", want_bare_tags)
    releases(lab, mock)
    for form in ["{}", 'W/"{}"']:
        index = mock.objects["prod/index"]
        mock.change("GET", "/index", Answer(200, index, {"ETag": form.format(hashlib.md5(index).hexdigest())}), 1)
        releases(lab, mock)

    index = mock.objects["prod/index"]
    mock.change("PUT", "", ignore_conditions)
    publish(lab).exits(1).says("ignores `If-Match`")
    publish(lab, store="s3://fleet/new").exits(1).says("ignores `If-Match`")
    status(lab).exits(4)
    mock.change("PUT", "", reject_conditions)
    publish(lab).exits(1).says("does not implement `If-Match`")
    mock.change("PUT", "/index", error(412, "PreconditionFailed"))
    publish(lab).exits(1).says("though the object has not changed")
    mock.change("GET", "/index", Answer(200, index))
    publish(lab).exits(1).says("no `ETag`")
    assert mock.objects["prod/index"] == index and "new/index" not in mock.objects

    mock.change("PUT", "/index", let_a_rival_win)
    publish(lab).exits(1).says("another release")
    assert mock.objects["prod/index"] == b"a rival's"


def test_hints_and_regions(lab: Lab) -> None:
    mock = with_a_release(lab)
    for answer, hint in [
        (error(400, "ExpiredToken"), "have expired"),
        (error(403, "RequestTimeTooSkewed"), "clock"),
        (error(403, "InvalidAccessKeyId"), "does not know the access key"),
        (error(403, "AccessDenied"), "s3:ListBucket"),
        (error(404, "NoSuchBucket"), "create the bucket"),
        (error(301, "PermanentRedirect"), "AWS_REGION"),
    ]:
        mock.change("GET", "", answer)
        status(lab).exits(1).says(hint)
    mock.change("PUT", "", error(403, "AccessDenied"))
    publish(lab).exits(1).says("s3:PutObject")
    for answer in [
        Answer(301, headers={"x-amz-bucket-region": "eu-west-1"}),
        error(400, "AuthorizationHeaderMalformed", "<Region>eu-west-1</Region>"),
    ]:
        mock.change("GET", "", answer, times=1)
        status(lab).exits(4)
        assert "/eu-west-1/s3/" in mock.requests[-1].headers["Authorization"]


def test_odd_keys_and_listings(lab: Lab) -> None:
    mock = with_a_release(lab)
    for name in ["", "/a.json", "a//b.json", "a\tb", "web1.json"]:
        mock.objects[f"prod/reports/{name}"] = b""
    status(lab).exits(4)
    assert any(request.path.endswith("/reports/web1.json") for request in mock.requests)
    for key in ["a//b", "/a", "a/", "a+%41 é?#"]:
        mock.objects[key] = key.encode()
        source = f'asset("s3://fleet/{key}", "{hashlib.sha256(key.encode()).hexdigest()}")'
        (lab.site / "main.hcl").write_text(f'resource "file" "a" {{\npath = "/a"\nsource = {source}\n}}')
        lab.publish(lab.store).exits(0)
    cut_off = Answer(200, b"<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>")
    mock.quirk = lambda request: cut_off if request.query else mock.answer(request)
    status(lab).exits(1).says("the listing is incomplete")


def test_pruning(lab: Lab) -> None:
    mock = with_a_release(lab)
    first = set(mock.objects)
    foreign = {f"prod/{directory}/{'0' * 64}" for directory in ["objects/objects", "objects-old"]}
    mock.objects |= dict.fromkeys(foreign, b"")

    def delete_twice(request: Request) -> Answer:
        mock.answer(request)
        return mock.answer(request)

    mock.change("DELETE", "", delete_twice, times=1)
    releases(lab, mock, "--keep", "1")
    assert (first | foreign) & set(mock.objects) == {"prod/index", "prod/objects/write-check"} | foreign
    mock.change("DELETE", "", error(403, "AccessDenied"))
    publish(lab, "--keep", "1").says("s3:DeleteObject")


def write_profiles(lab: Lab, config: str) -> None:
    (lab.work / "home/.aws/sso/cache").mkdir(parents=True, exist_ok=True)
    (lab.work / "home/.aws/config").write_text(config)


def request_with(lab: Lab, mock: AwsMock, **variables: str) -> Request:
    """Reads the store with these variables, and returns the last request."""
    mock.requests.clear()
    words = [f"{name}={value}" for name, value in variables.items()]
    lab.run("env", *words, lab.program, "status", "--from", S3.store).exits(4)
    return mock.requests[-1]


def test_credentials(lab: Lab) -> None:
    mock = with_a_release(lab)
    write_profiles(
        lab,
        f"""
        [default]
        aws_access_key_id = ann
        aws_secret_access_key = planted-ann-secret
        [profile admin]
        role_arn = {ROLE}/admin
        source_profile = default
        [profile "a chain"]
        role_arn = {ROLE}/ops
        source_profile = admin
        external_id = id42
        duration_seconds = 1800
        [profile own]
        role_arn = {ROLE}/own
        source_profile = own
        [profile web]
        role_arn = {ROLE}/web
        web_identity_token_file = token
        [profile program]
        credential_process = cat keys.json
        [profile from-program]
        role_arn = {ROLE}/ops
        source_profile = program
        [profile from-web]
        role_arn = {ROLE}/ops
        source_profile = web
        [profile from-instance]
        role_arn = {ROLE}/ops
        credential_source = Ec2InstanceMetadata
        [profile from-container]
        role_arn = {ROLE}/ops
        credential_source = EcsContainer
        [profile empty]
        [profile half]
        aws_access_key_id = ann
        [profile loop]
        role_arn = {ROLE}/ops
        source_profile = loop
        [profile no-source]
        role_arn = {ROLE}/ops
        [profile broken]
        credential_process = echo planted-program-secret
        """,
    )
    credentials = lab.work / "home/.aws/credentials"
    credentials.write_text("[own]\nAWS_ACCESS_KEY_ID=bob\naws_secret_access_key: planted-bob-secret\n")
    (lab.site / "token").write_text("oidc")
    (lab.site / "keys.json").write_text(json.dumps({"Version": 1, **keys("program")}))
    assert request_with(lab, mock, AWS_PROFILE="admin").signer() == "lab"

    del lab.env["AWS_REGION"]
    lab.env |= {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": ""}
    lab.env |= {"AWS_EC2_METADATA_SERVICE_ENDPOINT": mock.url, "AWS_EC2_METADATA_DISABLED": "false"}
    assert request_with(lab, mock, AWS_PROFILE="empty").signer() == "instance"
    assert request_with(lab, mock, AWS_ROLE_ARN=f"{ROLE}/ci", AWS_WEB_IDENTITY_TOKEN_FILE="token").signer() == "oidc.ci"
    lab.env["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = f"{mock.url}/container"
    for profile, signer in {
        "default": "ann",
        "empty": "container",
        "own": "bob.own",
        "from-program": "program.ops",
        "from-web": "oidc.web.ops",
        "from-instance": "instance.ops",
        "from-container": "container.ops",
        "a chain": "ann.admin.ops.id42.1800",
    }.items():
        assert request_with(lab, mock, AWS_PROFILE=profile).signer() == signer
    assert [request.method for request in mock.requests].count("POST") == 2
    assert mock.requests[-1].headers["x-amz-security-token"] == "planted-token-secret"

    def expire(_: Request) -> Answer:
        credentials.write_text("[default]\naws_access_key_id = newer\naws_secret_access_key = s\n")
        return error(400, "ExpiredToken")

    mock.change("POST", "", HANG_UP, times=1)
    assert request_with(lab, mock, AWS_PROFILE="admin").signer() == "ann.admin"
    mock.change("GET", "/index", expire, times=1)
    status(lab).exits(4)
    assert mock.requests[-1].signer() == "newer"

    mock.change("POST", "", Answer(403, b"<ErrorResponse>%s</ErrorResponse>" % error(403, "AccessDenied").body))
    for profile, problem in {
        "admin": f"cannot assume the role `{ROLE}/admin`: the server answers 403 AccessDenied",
        "loop": "leads back to it",
        "no-source": "needs exactly one of",
        "broken": "`credential_process` failed",
        "typo": "`typo`: it does not exist",
        "half": "no `aws_secret_access_key`",
    }.items():
        lab.env["AWS_PROFILE"] = profile
        status(lab).exits(1).says(problem)
    lab.env |= {"AWS_PROFILE": "default", "AWS_ACCESS_KEY_ID": "lab"}
    status(lab).exits(1).says("`AWS_SECRET_ACCESS_KEY` is not")
    lab.env["AWS_ACCESS_KEY_ID"] = ""

    write_profiles(lab, "[default]\nsso_start_url=start\nsso_region=us-east-1\nsso_account_id=1\nsso_role_name=ops\n")
    token = lab.work / f"home/.aws/sso/cache/{hashlib.sha1(b'start').hexdigest()}.json"
    token.write_text(json.dumps({"accessToken": "planted-sso-secret", "expiresAt": EXPIRATION}))
    assert request_with(lab, mock, AWS_PROFILE="default", AWS_SSO_ENDPOINT=f"{mock.url}/sso").signer() == "sso"


def test_endpoints_and_certificates(lab: Lab) -> None:
    subject = "-subj /CN=s3 -addext subjectAltName=IP:127.0.0.1"
    lab.sh(f"openssl req -x509 -newkey ed25519 -nodes -keyout key.pem -out ca.pem {subject}")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(lab.site / "ca.pem", lab.site / "key.pem")
    mock = AwsMock(tls)
    write_profiles(
        lab,
        f"""
        [default]
        ca_bundle = ca.pem
        endpoint_url = {mock.url}/profile
        services = local
        [profile plain]
        endpoint_url = {mock.url}/profile
        [profile typo]
        endpoint_url = {mock.url}/profile
        services = locl
        [services local]
        sts =
          endpoint_url = {mock.url}/roles
        s3 =
          # A comment.
          endpoint_url = {mock.url}/services
        """,
    )
    del lab.env["AWS_ENDPOINT_URL"]
    publish(lab).exits(0)
    for place, variables in {
        "services": {},
        "profile": {"AWS_PROFILE": "plain", "AWS_CA_BUNDLE": "ca.pem"},
        "all": {"AWS_ENDPOINT_URL": f"{mock.url}/all", "AWS_ENDPOINT_URL_S3": ""},
        "s3": {"AWS_ENDPOINT_URL": f"{mock.url}/all", "AWS_ENDPOINT_URL_S3": f"{mock.url}/s3/"},
    }.items():
        assert request_with(lab, mock, **variables).path.startswith(f"/{place}/fleet/")
    lab.env["AWS_PROFILE"] = "plain"
    status(lab).exits(1).says("AWS_CA_BUNDLE")
    lab.env["AWS_CA_BUNDLE"] = "missing.pem"
    status(lab).exits(2).says("missing.pem")
    status(lab, "--ca-file", "ca.pem").exits(4)
    lab.env["AWS_PROFILE"] = "typo"
    status(lab).exits(2).says("[services locl]")


def test_addressing_styles(lab: Lab) -> None:
    """The mock is the proxy, so no name needs to resolve. The addresses are those that botocore 1.43 takes."""
    mock = AwsMock()
    mock.quirk = lambda _: error(403, "AccessDenied")
    lab.env["http_proxy"] = mock.url
    for style, endpoint, start in [
        ("auto", "http://s3.test", "http://s3.test/fleet/prod/"),
        ("path", "http://s3.test", "http://s3.test/fleet/prod/"),
        ("virtual", "http://s3.test:81/", "http://fleet.s3.test:81/prod/"),
        ("virtual", mock.url, f"{mock.url}/fleet/prod/"),
    ]:
        write_profiles(lab, f"[default]\ns3 =\n  addressing_style = {style}\n")
        lab.env["AWS_ENDPOINT_URL"] = endpoint
        status(lab).exits(1).says("AccessDenied")
        assert urljoin(mock.url, mock.requests[-1].path).startswith(start)


def test_seaweedfs(lab: Lab) -> None:
    server = S3(lab)
    publish(lab, store="s3://fleet/a b+é").exits(0)
    publish(lab, store="s3://fleet/a b+é").exits(0).says("release 2")
    publish(lab, store="s3://missing/prod").exits(1).says("create the bucket")

    publish(lab).exits(0)
    rivals = []
    for number in range(3):
        lab.sh(f"""mkdir ../{number}; sed 's|"/a"|"/{number}"|' main.hcl >../{number}/main.hcl""")
        (lab.work / f"{number}/strata.toml").write_text('site.project = "site"')
        words = ["publish", f"../{number}", "--facts", "facts", "--to", S3.store, "--signing-key", str(lab.key)]
        rivals.append(lab.start("publish", lab.program, *words))
    losers = [rival for rival in rivals if rival.process.wait() != 0]
    assert len(losers) < 3 and all("another release" in loser.log() for loser in losers)
    index = server.curl("fleet/prod/index").exits(0).out
    assert json.loads(index.splitlines()[0])["sequence"] == 4 - len(losers)

    for name, hint in {"AWS_SECRET_ACCESS_KEY": "check the secret", "AWS_ACCESS_KEY_ID": "does not know"}.items():
        lab.env |= AWS | {name: "wrong"}
        status(lab).exits(1).says(hint)
