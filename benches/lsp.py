"""A small editor for the scripts that measure `strata lsp`. It counts columns in characters, so it suits ASCII."""

import json
import re
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

Json = dict[str, Any]


def position(text: str, offset: int) -> Json:
    return {"line": text.count("\n", 0, offset), "character": offset - text.rfind("\n", 0, offset) - 1}


class Editor:
    def __init__(self, strata: Path) -> None:
        self.server = subprocess.Popen([strata, "lsp"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.last_id = 0
        self.texts: dict[Path, str] = {}
        self.versions: dict[Path, int] = {}
        self.request("initialize", {"capabilities": {}})

    def send(self, message: Json) -> None:
        assert self.server.stdin
        body = json.dumps({"jsonrpc": "2.0", **message}).encode()
        self.server.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.server.stdin.flush()

    def wait_for(self, fits: Callable[[Json], bool]) -> Json:
        assert self.server.stdout
        while True:
            length = int(self.server.stdout.readline().split(b":")[1])
            message: Json = json.loads(self.server.stdout.read(len("\r\n") + length))
            if fits(message):
                return message

    def request(self, method: str, params: Json) -> Any:
        self.last_id += 1
        self.send({"id": self.last_id, "method": method, "params": params})
        response = self.wait_for(lambda it: it.get("id") == self.last_id and "method" not in it)
        assert "error" not in response, (method, params, response)
        return response["result"]

    def open(self, file: Path) -> str:
        self.texts[file] = file.read_text(errors="replace")
        self.versions[file] = 0
        item = {"uri": file.as_uri(), "languageId": "any", "version": 0, "text": self.texts[file]}
        self.send({"method": "textDocument/didOpen", "params": {"textDocument": item}})
        return self.texts[file]

    def close(self, file: Path) -> None:
        self.send({"method": "textDocument/didClose", "params": {"textDocument": {"uri": file.as_uri()}}})

    def replace(self, file: Path, start: int, end: int, new: str) -> None:
        text = self.texts[file]
        self.texts[file] = text[:start] + new + text[end:]
        self.versions[file] += 1
        change = {"range": {"start": position(text, start), "end": position(text, end)}, "text": new}
        document = {"uri": file.as_uri(), "version": self.versions[file]}
        self.send(
            {"method": "textDocument/didChange", "params": {"textDocument": document, "contentChanges": [change]}}
        )

    def at(self, method: str, file: Path, offset: int) -> Any:
        params = {"textDocument": {"uri": file.as_uri()}, "position": position(self.texts[file], offset)}
        return self.request(
            f"textDocument/{method}", params | {"context": {"includeDeclaration": True, "triggerKind": 1}}
        )

    def findings(self, file: Path) -> list[Json]:
        """Waits for those of the present text."""
        wanted = {"uri": file.as_uri(), "version": self.versions[file]}
        message = self.wait_for(lambda it: wanted.items() <= it.get("params", {}).items())
        return list(message["params"]["diagnostics"])

    def megabytes(self, field: str = "VmRSS") -> float:
        found = re.search(rf"{field}:\s*(\d+)", Path(f"/proc/{self.server.pid}/status").read_text())
        assert found
        return int(found[1]) * 1024 / 1e6

    def quit(self) -> None:
        self.request("shutdown", {})
        self.send({"method": "exit"})
        self.server.communicate()
