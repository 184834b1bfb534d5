// Tests the program over real sockets and files: its API, its limits, the watcher, and `lookup --open`.

import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import net from "node:net";
import { describe, test } from "node:test";
import { promisify } from "node:util";
import { FLEET, HANG_MS, Site, strata } from "./harness.mjs";
import { OpenApi } from "./openapi.mjs";

const WORKERS = "/hosts/web02.example.com/keys/profile::web::workers";

function onSite(name, steps, sizes) {
  test(name, { timeout: 2 * HANG_MS }, async () => {
    const site = new Site(sizes);
    try {
      await steps(site);
    } finally {
      await site.close();
    }
  });
}

const api = async (site, path) => (await fetch(`${site.url}/api${path}`)).json();

/** Follows the site as a page does, until an answer has the wanted field. */
async function until(site, path, field, wanted) {
  const deadline = Date.now() + HANG_MS;
  for (let version = 0; ; ) {
    ({ version } = await api(site, `/site?after=${version}`));
    const answer = await api(site, path);
    if (answer[field] === wanted || Date.now() > deadline) return assert.equal(answer[field], wanted, JSON.stringify(answer));
  }
}

function connect(site, text = "") {
  const socket = net.connect(new URL(site.url).port, "127.0.0.1").setEncoding("utf8");
  socket.write(text);
  return socket;
}

const reply = async (socket) => (await socket.toArray()).join("");

describe("strata serve", { concurrency: 3 }, () => {
  onSite("a client that sends too slowly is dropped, and others are served", async (site) => {
    await site.serve();
    const slow = connect(site, "GET / HTTP/1.1\r\nX: ").on("error", () => {});
    const drip = setInterval(() => slow.write("x"), 200);
    assert.equal((await api(site, WORKERS)).value, 4);
    await new Promise((resolve) => slow.resume().on("close", resolve));
    clearInterval(drip);
  });

  onSite("a client that reads too slowly is dropped", async (site) => {
    await site.serve();
    // The answers exceed the buffers of both sockets. Writing is how the client notices the end.
    const request = "GET /api/openapi.json HTTP/1.1\r\nHost: localhost\r\n\r\n";
    const slow = connect(site, request.repeat(1000)).on("error", () => {});
    const drip = setInterval(() => slow.write(request), 200);
    await new Promise((resolve) => slow.on("close", resolve));
    clearInterval(drip);
  }, FLEET);

  onSite("connections past the limit are refused until others close", async (site) => {
    await site.serve();
    const sockets = [];
    while (sockets.length < 512) await once(sockets[sockets.push(connect(site)) - 1], "connect");
    assert.match(await reply(connect(site)), /^HTTP\/1.1 503 .*serve-busy/s);
    await Promise.all(sockets.map((socket) => once(socket.end().resume(), "close")));
    assert.equal((await api(site, WORKERS)).value, 4);
  });

  onSite("one connection carries several requests", async (site) => {
    await site.serve();
    const request = (method, more = "") => `${method} /api${WORKERS} HTTP/1.1\r\nHost: localhost\r\n${more}\r\n`;
    const text = await reply(connect(site, request("HEAD") + request("GET") + request("GET", "Connection: close\r\n")));
    assert.deepEqual([text.split("HTTP/1.1 200").length - 1, text.split('{"host"').length - 1], [3, 2]);
    assert.match(await reply(connect(site, request("HEAD", "Connection: keep-alive\r\n").replace("1.1", "1.0"))), /\nConnection: close\r/);
    assert.match(await reply(connect(site, `GET /${"a".repeat(100_000)}`)), /^HTTP\/1.1 431/);
    assert.match(await reply(connect(site, request("GET", `Cookie: ${"a".repeat(20_000)}\r\n`))), /^HTTP\/1.1 431 .*serve-limit/s);
  });

  onSite("a target may have quotes and angle brackets, as curl sends them", async (site) => {
    await site.serve();
    const request = `GET /api/hosts?where=facts.role=="db"%26%262>1 HTTP/1.1\r\nHost: localhost\r\nX: "<>"\r\n\r\n`;
    const text = await reply(connect(site, request + request).end());
    assert.equal(text.split('"total":40').length - 1, 2, text);
  }, FLEET);

  onSite("every route answers as the OpenAPI document says", async (site) => {
    site.edit("data/roles/web.yaml", "workers: 4", "workers: many\nnew: [1]");
    site.write("data/nodes/db02.example.com.yaml", "broken: [");
    await site.serve();
    const document = await OpenApi.of(site.url);
    const samples = [
      { host: "web01.example.com", key: "profile::users", path: "data/common.yaml", environment: "production" },
      { host: "web01.example.com", key: "profile::web::listen", path: "data/secrets.eyaml", environment: "production" },
      { host: "db02.example.com", key: "vault::db_password", path: "data/nodes/db02.example.com.yaml", environment: "none" },
    ];
    for (const template of document.templates) {
      for (const sample of samples) {
        const query = { "/api/compare/hosts": `?a=db01.example.com&b=${sample.host}`, "/api/search": "?q=web", "/api/new-host": `?model=${sample.host}&facts=role=db` }[template] ?? "";
        const response = await fetch(site.url + template.replace(/{(\w+)}/g, (_, name) => sample[name]) + query);
        assert.ok(response.ok || sample === samples[2], response.url);
        await document.check(template, response);
      }
    }
  });

  onSite("a revision shows no secret, even from before it was one", async (site) => {
    const options = "lookup_options: {db::users: {convert_to: Sensitive}}\n";
    for (const [number, more] of ["", "", options].entries()) {
      site.write("data/common-db.yaml", `${more}db::users: {hunter2_${number}: hunter2}\ndb::key: ENC[PKCS7,hunter2${number}]\n`);
      site.commit(`Rotate ${number}`);
    }
    await site.serve();
    for (const query of ["from=HEAD~3&to=HEAD~2", "from=HEAD~2&to=HEAD~1", "from=HEAD~1"]) {
      const answer = await api(site, `/compare/revisions?${query}`);
      assert.deepEqual(answer.groups[0].changes.map(({ path, sensitive }) => [path, sensitive]), [["db::key", true], ["db::users", true]]);
      const page = await (await fetch(`${site.url}/compare/revisions?${query}`)).text();
      assert.match(page, /db::/);
      assert.doesNotMatch(page + JSON.stringify(answer), /hunter2/);
    }
    assert.equal((await api(site, "/compare/revisions?from=--output=x")).error.code, "site-revision");
  });

  onSite("a resource that leaves the code is no longer managed", async (site) => {
    site.write("manifests/extra.pp", "package { 'leaving': }\n");
    site.commit("Add a package");
    site.write("manifests/extra.pp", "");
    await site.serve();
    const { resources } = await api(site, "/compare/revisions");
    assert.equal(resources[0].changes[0].change, "removed");
    assert.match(await (await fetch(`${site.url}/compare/revisions`)).text(), /no longer managed/);
  });

  onSite("a comparison leads with failures, and ends with its notes", async (site) => {
    const code = (port) => `file { '/a': content => "[a]\\nport ${port}\\n" } ~> service { 'a': }\n`;
    site.write("manifests/extra.pp", code(80));
    site.commit("Add a file");
    site.write("manifests/extra.pp", `${code(443)}if $trusted['certname'] =~ /^db01[.]/ { fail('not here') }\n`);
    site.write("data/unread.yaml", "a: 1\n");
    await site.serve();
    // Unlike the page, the API waits for the comparison.
    await api(site, "/compare/revisions");
    const page = await (await fetch(`${site.url}/compare/revisions`)).text();
    assert.match(page.replace(/<[^>]*>/g, ""), /not here.*\+ port 443.*refreshes Service\[a\].*no host reads/s);
    const [, group, hosts] = page.match(/group=(\d+)">(\d+) hosts/);
    assert.equal((await api(site, `/hosts?group=${group}`)).total, Number(hosts));
  });

  onSite("every way of changing the site is followed", async (site) => {
    const [data, outside] = [`${site.root}/data`, `${site.home}/outside/role.yaml`];
    await site.serve();
    const role = (workers) => `profile::web::workers: ${workers}`;

    site.write("data/roles/.new", role(5));
    fs.renameSync(`${data}/roles/.new`, `${data}/roles/web.yaml`);
    await until(site, WORKERS, "value", 5);

    fs.renameSync(data, `${data}.old`);
    site.write("data/roles/web.yaml", role(6));
    await until(site, WORKERS, "value", 6);

    site.write("../outside/role.yaml", role(7));
    fs.rmSync(`${data}/roles/web.yaml`);
    fs.symlinkSync(outside, `${data}/roles/web.yaml`);
    await until(site, WORKERS, "value", 7);
    fs.writeFileSync(outside, role(8));
    await until(site, WORKERS, "value", 8);

    site.write("facts/web02.example.com.json", '{"role": "db"}');
    await until(site, WORKERS, "missing", true);
    site.write("../export/one.json", '{"role": "web"}');
    site.write("strata.toml", '[site]\nfacts = "../export"\n');
    await until(site, "/hosts", "total", 1);
    site.write("../export/two.json", "{");
    await until(site, "/hosts", "total", undefined);
    site.write("../export/two.json", "{}");
    await until(site, "/hosts", "total", 2);
  });

  onSite("a link above the site is followed each time it is switched", async (site) => {
    const release = (number) => {
      site.write(`../releases/${number}/puppet/hiera.yaml`, "version: 5");
      site.write(`../releases/${number}/puppet/data/common.yaml`, `port: ${number}`);
      fs.symlinkSync(`releases/${number}`, `${site.home}/next`);
      fs.renameSync(`${site.home}/next`, `${site.home}/current`);
    };
    const port = "/hosts/web02.example.com/keys/port";
    release(1);
    // The link that is switched appears only in the target of another.
    fs.symlinkSync("current/puppet", `${site.home}/live`);
    await site.serve("--config", "../live/hiera.yaml");
    for (const number of [2, 3]) {
      release(number);
      await until(site, port, "value", number);
    }
    site.write("../releases/3/puppet/data/common.yaml", "port: 4");
    await until(site, port, "value", 4);
  });

  onSite("the history of an alias has the commits of its anchor", async (site) => {
    site.write("data/common-time.yaml", "first: &servers\n  - a\nbetween: 1\nsecond: *servers\n");
    site.commit("Share the servers");
    site.edit("data/common-time.yaml", "- a", "- b");
    site.commit("Move to b");
    site.edit("data/common-time.yaml", "between: 1", "between: 2");
    site.commit("Count on");
    await site.serve();
    const [{ commits }] = (await api(site, "/history/second")).places;
    assert.deepEqual(commits.map((it) => it.subject).sort(), ["Move to b", "Share the servers"]);
  });

  onSite("a new branch shows in the header", async (site) => {
    await site.serve();
    site.edit("data/common.yaml", "port: 443", "port: 8443");
    await until(site, "/hosts/db01.example.com/keys/profile::web::port", "value", 8443);
    site.git("checkout", "-qb", "next-release");
    const deadline = Date.now() + HANG_MS;
    let [version, page] = [0, ""];
    while (!page.includes("next-release") && Date.now() < deadline) {
      ({ version } = await api(site, `/site?after=${version}`));
      page = await (await fetch(site.url)).text();
    }
    assert.match(page, /next-release/);
  });

  onSite("each environment has its own tree", async (site) => {
    for (const [name, port] of Object.entries({ production: 1, staging: 2 })) {
      site.write(`environments/${name}/hiera.yaml`, "version: 5");
      site.write(`environments/${name}/data/common.yaml`, `port: ${port}`);
      site.write(`hosts/${name}/web1.json`, "{}");
    }
    await site.serve("--environmentpath", "environments", "--facts", "hosts");
    const { changes } = await api(site, "/compare/hosts?a=web1&b=web1@staging");
    assert.deepEqual([changes[0].old, changes[0].new], [1, 2]);
    assert.equal((await api(site, "/v1/environments/staging/nodes/web1/keys/port"))[0].files[0].value, "2");
    site.write("environments/staging/data/common.yaml", "port: 3");
    await until(site, "/hosts/web1@staging/keys/port", "value", 3);
  });
});

describe("strata serve --open", () => {
  onSite("it gives the browser its address", async (site) => {
    site.env.BROWSER = `${site.home}/browser`;
    fs.writeFileSync(site.env.BROWSER, `#!/bin/sh\nprintf %s "$1" >"$0.url"`, { mode: 0o755 });
    await site.serve("--open", "--base-path", "strata");
    spawnSync("sh", ["-c", 'until [ -s "$0" ]; do sleep 0.1; done', `${site.env.BROWSER}.url`], { timeout: HANG_MS });
    assert.equal(fs.readFileSync(`${site.env.BROWSER}.url`, "utf8"), `${site.url}/`);
    // A proxy may pass the prefix on, or remove it.
    for (const start of [site.url, new URL(site.url).origin]) assert.match(await (await fetch(`${start}/hosts`)).text(), /href="\/strata\/keys"/);
  });
});

describe("strata lookup --open", () => {
  /** Returns the result, and the address that the browser got. */
  function open(site, directory, ...words) {
    const browser = `${site.home}/my browser`;
    fs.writeFileSync(browser, `#!/bin/sh\nprintf %s "$1" >"$0.url"`, { mode: 0o755 });
    fs.writeFileSync(`${browser}.url`, "");
    const options = { cwd: `${site.root}/${directory}`, env: { ...site.env, BROWSER: browser }, encoding: "utf8" };
    const result = spawnSync(strata, ["lookup", "--open", ...words], options);
    // On a busy machine, Strata may stop waiting for the browser.
    if (result.stdout) spawnSync("sh", ["-c", 'until [ -s "$0" ]; do sleep 0.1; done', `${browser}.url`], { timeout: HANG_MS });
    return { ...result, url: fs.readFileSync(`${browser}.url`, "utf8") };
  }

  onSite("it uses the server that runs", async (site) => {
    await site.serve();
    const { url, stdout, stderr } = open(site, "data", "profile::web::workers", "--node", "web02.example.com");
    assert.deepEqual([url, stdout, stderr], [site.url + WORKERS, `${url}\n`, ""]);
    const broad = open(site, "", "profile::users", "--where", "facts.role == 'db'", "--merge", "hash");
    assert.match(await (await fetch(broad.url)).text(), /1 value on 40 of 40 hosts/);
    assert.equal(open(site, "", "--all", "--node", "db01.example.com").url, `${site.url}/hosts/db01.example.com`);

    const wrong = open(site, "", "profile::usres");
    assert.deepEqual([wrong.status, wrong.url], [3, ""]);
    assert.match(wrong.stderr, /did you mean `profile::users`/);
  }, FLEET);

  onSite("it starts a server once, and leaves it running", async (site) => {
    fs.rmSync(`${site.root}/facts`, { recursive: true });
    fs.rmSync(`${site.root}/strata.toml`);
    const first = open(site, "data", "-C", "..", "profile::web::workers", "--node", "web01.example.com");
    const pid = Number(first.stderr.match(/as process (\d+)/)[1]);
    try {
      const printed = new URL(first.stdout);
      const token = printed.pathname.split("/")[1];
      assert.match(await (await fetch(printed)).text(), /from the level <b>Node/);
      assert.equal((await fetch(`${printed.origin}/hosts`)).status, 403);

      // The browser gets the path of a file, and only private files have the token.
      assert.ok(!first.url.includes(token) && fs.readFileSync(first.url, "utf8").includes(printed.href));
      const holders = spawnSync("grep", ["-rl", "-f-", site.home], { input: token, encoding: "utf8" }).stdout.trim().split("\n");
      assert.deepEqual(holders.map((file) => fs.statSync(file).mode & 0o777), [0o600, 0o600]);

      const second = open(site, "", "profile::web::workers", "--node", "web01.example.com");
      assert.deepEqual([second.stdout, second.stderr], [first.stdout, ""]);
    } finally {
      process.kill(pid);
    }
  });

  onSite("a stale record sends its token to nobody", async (site) => {
    await site.serve();
    const { id } = await api(site, "/site");
    const received = [];
    const stranger = http.createServer((request, response) => {
      received.push(request.url, ...request.rawHeaders);
      response.end(JSON.stringify({ id, proof: "a guess", error: { code: "serve-access" } }));
    });
    await once(stranger.listen(0, "127.0.0.1"), "listening");
    const address = `127.0.0.1:${stranger.address().port}`;
    fs.writeFileSync(`${site.home}/.cache/strata/servers/${id}`, `${address} private oldtoken`);
    try {
      const options = { cwd: site.root, env: { ...site.env, BROWSER: "true" } };
      const { stdout, stderr } = await promisify(execFile)(strata, ["lookup", "--open", "profile::users"], options);
      process.kill(Number(stderr.match(/as process (\d+)/)[1]));
      assert.notEqual(new URL(stdout).host, address);
      assert.match(received[0], /^\/proof/);
      assert.doesNotMatch(received.join(), /oldtoken/);
    } finally {
      stranger.close();
    }
  });

  onSite("it shows why the server cannot start", async (site) => {
    site.write("hiera.yaml", "version: [");
    const { status, stderr, url } = open(site, "", "port");
    assert.deepEqual([status, url], [2, ""]);
    assert.match(stderr, /hiera\.yaml:1/);
  });
});
