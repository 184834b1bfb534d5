"""A stand-in for GitHub and GitLab on loopback: releases, comments, and git repositories that need the token."""

import base64
import json
import os
import subprocess
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

TOKEN = "token-of-the-test"
BOT = 1
PERSON = 2
GITHUB_COMMENTS = "/github/repos/a/b/issues/7/comments"
GITLAB_NOTES = "/gitlab/projects/3/merge_requests/7/notes"
UPDATES = [("PATCH", "/github/repos/a/b/issues/comments"), ("PUT", GITLAB_NOTES)]


@dataclass
class Comment:
    author: int
    body: str


class Service(HTTPServer):
    def __init__(self, repositories: Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.repositories = repositories
        # A number instead of a file's content is an HTTP status.
        self.release: dict[str, bytes | int] = {}
        self.comments: list[Comment] = []
        self.is_read_only = False
        # The statuses of the next requests about comments.
        self.failures: list[int] = []


class Handler(BaseHTTPRequestHandler):
    server: Service

    def log_message(self, format: str, *args: object) -> None:
        pass

    def reply(self, status: int, body: bytes = b"{}", content_type: str = "application/json") -> None:
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        if status == 401:
            self.send_header("WWW-Authenticate", "Basic")
        self.end_headers()
        self.wfile.write(body)

    def route(self) -> None:
        # GitLab takes a project's encoded path in place of its number.
        url = urlsplit(self.path.replace("/projects/a%2Fb/", "/projects/3/"))
        directory, _, name = url.path.rpartition("/")
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if directory.startswith("/OWNER/strata/releases/download/v"):
            self.download(name)
        elif url.path.startswith("/git/"):
            self.git(url.path.removeprefix("/git"), url.query, body)
        elif self.headers["Authorization"] != f"Bearer {TOKEN}":
            self.reply(401)
        elif self.server.failures:
            self.reply(self.server.failures.pop(0))
        elif url.path == "/github/user":
            self.reply(403)
        elif url.path == "/gitlab/user":
            self.reply(200, json.dumps({"id": BOT}).encode())
        elif self.command == "GET" and url.path in (GITHUB_COMMENTS, GITLAB_NOTES):
            self.list_comments("user" if url.path == GITHUB_COMMENTS else "author", parse_qs(url.query))
        elif self.command == "POST" and url.path in (GITHUB_COMMENTS, GITLAB_NOTES):
            self.write_comment(None, json.loads(body)["body"])
        elif (self.command, directory) in UPDATES:
            self.write_comment(int(name), json.loads(body)["body"])
        else:
            self.reply(404)

    do_GET = do_POST = do_PATCH = do_PUT = route

    def download(self, name: str) -> None:
        content = self.server.release.get(name, 404)
        if isinstance(content, int):
            self.reply(content)
        else:
            self.reply(200, content, "application/octet-stream")

    def list_comments(self, author_field: str, query: dict[str, list[str]]) -> None:
        listed = []
        for index, comment in enumerate(self.server.comments):
            author = {"id": comment.author, "type": "Bot" if comment.author == BOT else "User"}
            listed.append({"id": index, "body": comment.body, author_field: author})
        size = int(query["per_page"][0])
        end = int(query["page"][0]) * size
        self.reply(200, json.dumps(listed[end - size : end]).encode())

    def write_comment(self, index: int | None, text: str) -> None:
        if self.server.is_read_only:
            self.reply(403)
        elif len(text) > 65536:
            self.reply(422)
        elif index is None:
            self.server.comments.append(Comment(BOT, text))
            self.reply(201)
        else:
            self.server.comments[index].body = text
            self.reply(200)

    def git(self, path: str, query: str, body: bytes) -> None:
        if self.headers["Authorization"] != "Basic " + base64.b64encode(f"x-access-token:{TOKEN}".encode()).decode():
            self.reply(401)
            return
        variables = {
            "PATH": os.environ["PATH"],
            "GIT_PROJECT_ROOT": str(self.server.repositories),
            "GIT_HTTP_EXPORT_ALL": "1",
            "GIT_PROTOCOL": self.headers.get("Git-Protocol", ""),
            "CONTENT_TYPE": self.headers.get("Content-Type", ""),
            "REQUEST_METHOD": self.command,
            "PATH_INFO": path,
            "QUERY_STRING": query,
        }
        answer = subprocess.run(["git", "http-backend"], env=variables, input=body, capture_output=True).stdout
        kind = "advertisement" if self.command == "GET" else "result"
        self.reply(200, answer.partition(b"\r\n\r\n")[2], f"application/x-git-upload-pack-{kind}")
