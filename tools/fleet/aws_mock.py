"""A bucket in memory whose answers a test can change, and the services that give out credentials."""

import base64
import hashlib
import json
import re
import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote

EXPIRATION = "2100-01-01T00:00:00Z"


@dataclass
class Request:
    method: str
    path: str
    query: dict[str, str]
    headers: Message
    body: bytes

    def signer(self) -> str:
        found = re.search("Credential=([^/]*)", self.headers.get("Authorization", ""))
        return found[1] if found else ""


@dataclass
class Answer:
    status: int
    body: bytes = b""
    headers: dict[str, str] = field(default_factory=dict)


HANG_UP = Answer(0)
Quirk = Callable[[Request], Answer]


def error(status: int, code: str, more: str = "") -> Answer:
    """Like Amazon, it quotes the token."""
    return Answer(status, f"<Error><Code>{code}</Code><Token-0>planted-echo-secret</Token-0>{more}</Error>".encode())


def keys(name: str) -> dict[str, str]:
    return {"AccessKeyId": name, "SecretAccessKey": "planted-role-secret", "Expiration": EXPIRATION}


class AwsMock:
    """It checks no signatures. Like a bucket with Object Lock, it requires a checksum."""

    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        self.objects: dict[str, bytes] = {}
        self.requests: list[Request] = []
        self.quirk: Quirk = self.answer
        mock = self

        class Handler(BaseHTTPRequestHandler):
            def serve(self) -> None:
                path, _, query = self.path.partition("?")
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                request = Request(self.command, unquote(path), dict(parse_qsl(query)), self.headers, body)
                mock.requests.append(request)
                answer = mock.quirk(request)
                if answer is HANG_UP:
                    return
                self.send_response_only(answer.status)
                for name, value in ({"Content-Length": str(len(answer.body))} | answer.headers).items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(answer.body)

            do_GET = do_PUT = do_POST = do_DELETE = serve

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def change(self, method: str, part_of_path: str, quirk: Quirk | Answer, times: int = 1000) -> None:
        """Changes the answers to the next matching requests, and undoes any earlier change."""
        turns = iter(range(times))

        def choose(request: Request) -> Answer:
            if request.method == method and part_of_path in request.path and next(turns, None) is not None:
                return quirk if isinstance(quirk, Answer) else quirk(request)
            return self.answer(request)

        self.requests.clear()
        self.quirk = choose

    def answer(self, request: Request) -> Answer:
        if request.method == "POST":
            return assume_role(request)
        if request.path.startswith(("/latest/", "/container", "/sso")):
            return metadata(request.path)
        if "list-type" in request.query:
            return self.page(request.query["prefix"], request.query.get("continuation-token", ""))
        key = request.path.partition("/fleet/")[2]
        stored = self.objects.get(key)
        tag = "none" if stored is None else f'"{hashlib.md5(stored).hexdigest()}"'
        if request.method == "PUT":
            if base64.b64decode(request.headers.get("Content-MD5", "")) != hashlib.md5(request.body).digest():
                return error(400, "InvalidRequest")
            if request.headers.get("If-Match", tag) != tag or (stored and "If-None-Match" in request.headers):
                return error(412, "PreconditionFailed")
            self.objects[key] = request.body
            return Answer(200)
        if stored is None:
            return error(404, "NoSuchKey")
        if request.method == "DELETE":
            del self.objects[key]
            return Answer(204)
        return Answer(200, stored, {"ETag": tag})

    def page(self, prefix: str, after: str) -> Answer:
        rest = [key for key in sorted(self.objects) if key.startswith(prefix) and key > after]
        text = "".join(f"<Contents><Key>{key}</Key></Contents>" for key in rest[:3])
        if rest[3:]:
            text += f"<IsTruncated>true</IsTruncated><NextContinuationToken>{rest[2]}</NextContinuationToken>"
        return Answer(200, f"<ListBucketResult>{text}</ListBucketResult>".encode())


def assume_role(request: Request) -> Answer:
    """The new key says how it came about: `ann.admin` is the role `admin`, assumed with the key `ann`."""
    form = dict(parse_qsl(request.body.decode()))
    steps = [form.get("WebIdentityToken", request.signer()), form["RoleArn"].split("/")[-1]]
    steps += [form[name] for name in ["ExternalId", "DurationSeconds"] if name in form]
    fields = keys(".".join(steps)) | {"SessionToken": "planted-token-secret"}
    text = "".join(f"<{name}>{value}</{name}>" for name, value in fields.items())
    for name in ["Credentials", f"{form['Action']}Result", f"{form['Action']}Response"]:
        text = f"<{name}>{text}</{name}>"
    return Answer(200, text.encode())


def metadata(path: str) -> Answer:
    """Answers for single sign-on, a container or an instance."""
    if path.startswith("/sso"):
        role = {"accessKeyId": "sso", "secretAccessKey": "s", "sessionToken": "t", "expiration": 4102444800000}
        return Answer(200, json.dumps({"roleCredentials": role}).encode())
    if path.endswith(("/token", "/security-credentials/")):
        return Answer(200, b"instance")
    fields = keys(path.split("/")[-1]) | {"Code": "Success", "Token": "planted-token-secret"}
    return Answer(200, json.dumps(fields).encode())
