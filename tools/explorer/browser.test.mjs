// Drives Chromium through the explorer. Every test also fails on a console error or a foreign request.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { after, before, describe, test } from "node:test";
import axe from "axe-core";
import { Example, FLEET, HANG_MS, Site, launch, strata } from "./harness.mjs";

const USERS = "/hosts/web01.example.com/keys/profile::users";

/** Otherwise only the tests with `isInSample` run. */
const IS_LONG = process.env.STRATA_LONG === "1";

const tests = [];
let browser;
before(async () => (browser = await launch()));
after(() => browser.close());

/** `options` are those of a browser context, plus an `example` or the `sizes` of the usual site, `serve` for the server and `errors` for expected messages. */
function inBrowser(name, options, steps) {
  const run = async () => {
    const { isInSample, example, sizes, serve = () => [], errors = /^$/, ...settings } = options;
    const site = example ? new Example(example) : new Site(sizes);
    const context = await browser.newContext(settings);
    try {
      const url = await site.serve(...serve(site));
      const [page, problems] = [await context.newPage(), []];
      page.setDefaultTimeout(HANG_MS);
      page.on("console", (message) => errors.test(message.text()) || problems.push(message.text()));
      page.on("pageerror", (error) => problems.push(error.message));
      page.on("dialog", (dialog) => problems.push(`dialog: ${dialog.message()}`));
      page.on("request", (request) => request.url().startsWith(`${url}/`) || problems.push(request.url()));
      await steps(page, site, (path) => page.goto(url + path));
      assert.deepEqual(problems, []);
    } finally {
      await context.close();
      await site.close();
    }
  };
  tests.push({ name, run, skip: !IS_LONG && !options.isInSample });
}

async function shows(page, selector, text) {
  try {
    await page.locator(selector).filter({ hasText: text }).first().waitFor();
  } catch (cause) {
    throw new Error(`no "${text}" in ${selector}; the page has:\n${await page.innerText("body")}`, { cause });
  }
}

const focused = (page) => page.evaluate(() => document.activeElement.textContent);

async function press(page, ...keys) {
  await page.waitForLoadState();
  for (const key of keys) await page.keyboard.press(key);
}

async function violations(page) {
  await page.evaluate(axe.source);
  const options = { rules: { "target-size": { enabled: true } } };
  const { violations } = await page.evaluate((options) => axe.run(options), options);
  return violations.map(({ id, nodes }) => `${id}: ${nodes[0].target} ${nodes[0].failureSummary}`);
}

inBrowser("the keyboard finds a value's origin", { isInSample: true }, async (page, site, open) => {
  await open("/");
  await press(page, "/");
  await page.keyboard.type("web01 workers");
  await press(page, "Enter");
  await shows(page, "h1", "profile::web::workers");
  await shows(page, ".sub", "from the level Node, which shadows 2 other values");
  await press(page, "ArrowDown");
  assert.equal(await focused(page), "data/nodes/web01.example.com.yaml:3");
  await press(page, "Enter");
  await shows(page, ":target", "profile::web::workers: 16");
  await press(page, "ArrowDown", "ArrowDown");
  assert.equal(await focused(page), "merged");
});

inBrowser("the mouse finds a value's origin", { sizes: FLEET }, async (page, site, open) => {
  await open("/");
  await page.getByLabel("Filter the hosts").click();
  await page.keyboard.type("web01");
  await shows(page, ".sub", "1 of 400 hosts");
  await page.getByRole("link", { name: "web01.example.com" }).click();
  await page.getByRole("link", { name: "profile::users" }).click();
  const line = (text) => page.locator(".value > div").filter({ hasText: text });
  const colors = await Promise.all(["uid: 1001", "uid: 1002", "uid: 1003"].map((it) => line(it).evaluate((it) => getComputedStyle(it).boxShadow)));
  assert.deepEqual([colors[0] === colors[1], colors[0] === colors[2]], [true, false]);
  await line("uid: 1003").getByRole("link").click();
  await shows(page, "h1", "data/nodes/web01.example.com.yaml");
  await shows(page, ":target", "uid: 1003");
  await page.goBack();
  await page.getByRole("link", { name: "160 hosts" }).click();
  await shows(page, ".sub", "160 of 400 hosts, with the same profile::users as app01.example.com");
  await page.getByRole("combobox").click();
  await page.keyboard.type("roles db");
  await page.getByRole("option", { name: "data/roles/db.yaml" }).click();
  await shows(page, ".sub", "read by 40 hosts");
});

inBrowser("two hosts are compared", { isInSample: true }, async (page, site, open) => {
  await open("/hosts/web01.example.com");
  await page.getByRole("link", { name: "compare with another host" }).click();
  await press(page, "f", "Tab");
  await page.keyboard.type("web02");
  await page.locator('option[value="web02.example.com"]').waitFor({ state: "attached" });
  await page.keyboard.type(".example.com");
  await press(page, "Enter");
  const row = page.locator(".changes > div").filter({ hasText: "profile::web::workers" });
  await row.waitFor();
  assert.match(await row.textContent(), /workers +16 → 4 data.roles.web.yaml:6, was data.nodes.web01.example.com.yaml:3$/);
  await row.getByRole("link").first().click();
  await shows(page, ".sub", "on web02.example.com");
});

inBrowser("an open page follows the files", { sizes: FLEET }, async (page, site, open) => {
  await open("/hosts/web02.example.com/keys/profile::web::workers");
  await press(page, "/");
  await page.keyboard.type("half typed");
  site.edit("data/roles/web.yaml", "workers: 4", "workers: 64");
  await shows(page, ".value", "64");
  assert.equal(await page.locator("input:focus").inputValue(), "half typed");

  site.write("data/nodes/web02.example.com.yaml", "profile::web::workers: [");
  await shows(page, ".problem", "data/nodes/web02.example.com.yaml:1");
  site.write("data/nodes/web02.example.com.yaml", "profile::web::workers: many");
  await shows(page, ".finding", "expects Integer");
  site.edit("hiera.yaml", "version: 5", "version: [");
  await shows(page, "[role=alert]", "last good state");
  site.edit("hiera.yaml", "version: [", "version: 5");
  fs.rmSync(`${site.root}/data/nodes/web02.example.com.yaml`);
  await shows(page, ".value", "64");

  await open("/compare/revisions");
  await shows(page, ".verdict", "239 of 400 hosts change");
  site.commit("Use more workers");
  await shows(page, ".verdict", "no host changes");
  await page.getByRole("link", { name: "Use more workers" }).click();
  await page.getByRole("link", { name: "239 hosts" }).click();
  await shows(page, ".sub", "239 of 400 hosts");
});

inBrowser("a page says when the server is gone", { errors: /ERR_/ }, async (page, site, open) => {
  await open(USERS);
  site.server.kill();
  await shows(page, "[role=status]", "The server does not answer");
});

inBrowser("the keys are listed, and work", {}, async (page, site, open) => {
  await open(USERS);
  await press(page, "?");
  await shows(page, "dialog[open]", "Next or previous row");
  assert.deepEqual(await violations(page), []);
  await press(page, "Escape", "/");
  await page.keyboard.insertText("port");
  await page.getByRole("option").nth(1).waitFor();
  await press(page, "ArrowDown");
  assert.equal(await page.getByRole("option").nth(1).getAttribute("aria-selected"), "true");
  assert.deepEqual(await violations(page), []);
  await press(page, "Escape", "ArrowLeft");
  await shows(page, "h1", "profile::packages");
  await press(page, "g", "l");
  await shows(page, "h1", "Findings");
});

inBrowser("users' text stays text", { isInSample: true }, async (page, site, open) => {
  const text = `"><img src=x onerror=alert(1)></script>`;
  site.write("data/common-text.yaml", `${JSON.stringify(text)}: ${JSON.stringify(text)}`);
  await open("/keys?q=onerror");
  await shows(page, "td", text);
  await press(page, "/");
  await page.keyboard.type("db01 onerror");
  await page.getByRole("option").filter({ hasText: text }).click();
  await shows(page, "h1", text);
  assert.equal(await page.locator("img").count(), 0);
});

inBrowser("pages work without scripts", { javaScriptEnabled: false }, async (page, site, open) => {
  await open("/");
  await page.getByRole("combobox").fill("db01 port");
  await press(page, "Enter");
  await page.getByRole("link", { name: "profile::web::port" }).click();
  await shows(page, ".value", "443");
});

const token = "a-token-of-enough-bytes";
const withToken = (site) => (site.write("token", `${token}\r\n`), ["--token-file", "token"]);

inBrowser("the token is the password", { serve: withToken, httpCredentials: { username: "me", password: token } }, async (page, site, open) => {
  assert.equal((await fetch(site.url)).status, 401);
  await open("/hosts/db01.example.com/keys/profile::web::port");
  site.edit("data/common.yaml", "port: 443", "port: 8443");
  await shows(page, ".value", "8443");
});

test("the file of `lookup --open` lets the browser in", async () => {
  const site = new Site();
  const page = await browser.newPage();
  const words = ["lookup", "--open", "profile::users", "--node", "web01.example.com"];
  const { stderr } = spawnSync(strata, words, { cwd: site.root, env: { ...site.env, BROWSER: "true" }, encoding: "utf8" });
  try {
    const directory = `${site.home}/.cache/strata/redirects`;
    await page.goto(`file://${directory}/${fs.readdirSync(directory)[0]}`, { waitUntil: "commit" });
    await page.waitForURL((url) => url.pathname.endsWith(USERS));
    // Links and the script's own requests must keep the token.
    await page.getByRole("link", { name: "Files", exact: true }).click();
    await shows(page, "h1", "Files");
    await press(page, "/");
    await page.keyboard.type("web01 workers");
    await press(page, "Enter");
    await shows(page, "h1", "profile::web::workers");
  } finally {
    process.kill(Number(stderr.match(/as process (\d+)/)[1]));
    await page.close();
    await site.close();
  }
});

// A change of catalogs makes the server compile each host twice. For 400 hosts, a debug build on busy cores would need most of a minute.
inBrowser("a resource leads to its key, and shows in a comparison", { sizes: {} }, async (page, site, open) => {
  site.write("manifests/site.pp", "service { 'web': ensure => lookup('web_state') }");
  site.edit("data/common.yaml", "profile::web::port:", "web_state: running\nprofile::web::port:");
  site.commit("Manage the service");
  site.edit("data/common.yaml", "web_state: running", "web_state: stopped");
  await open("/compare/revisions");
  await shows(page, "main", "Service[web]");
  assert.deepEqual(await violations(page), []);
  await open("/hosts/web01.example.com/catalog");
  await shows(page, "table", "stopped");
  assert.deepEqual(await violations(page), []);
  await page.getByRole("link", { name: "web_state" }).click();
  await shows(page, "main", "manifests/site.pp:1");
});

inBrowser("a pending page outlasts a failed request", { errors: /ERR_FAILED/ }, async (page, site, open) => {
  site.edit("data/common.yaml", "profile::web::port:", "web_state: running\nprofile::web::port:");
  let requests = 0;
  await page.route("**/compare/revisions", async (route) => {
    requests += 1;
    if (requests === 2) return route.abort();
    const response = await route.fetch();
    const pending = (await response.text()).replace(/(<main[^>]*>).*<\/main>/s, "$1<p data-pending></p></main>");
    await route.fulfill(requests === 1 ? { response, body: pending } : { response });
  });
  await open("/compare/revisions");
  await shows(page, "main", "web_state");
});

async function search(page, text) {
  await press(page, "/");
  await page.keyboard.insertText(text);
}

const withChart = (site) => {
  site.write("chart/values.yaml", "replicas: 1");
  site.write("chart/values-live.yaml", "replicas: 2");
  return [];
};

inBrowser("a suggestion names its site", { serve: withChart, isInSample: true }, async (page, site, open) => {
  await open("/");
  await search(page, "replicas");
  await shows(page, "#matches a", "key · settings");
});

inBrowser("a search finds where an address is used", {}, async (page, site, open) => {
  site.write("data/common-proxy.yaml", "proxy:\n  upstreams: [198.51.100.7]");
  await open("/");
  await search(page, "198.51.100.7");
  await page.getByRole("option").filter({ hasText: "proxy.upstreams" }).click();
  await shows(page, ":target", "upstreams: [198.51.100.7]");
});

inBrowser("a value leads to who changed it, and to the reach of that commit", { sizes: FLEET }, async (page, site, open) => {
  site.edit("data/roles/web.yaml", "workers: 4", "workers: 6");
  site.commit("Use more workers");
  await open("/hosts/web02.example.com/keys/profile::web::workers");
  await page.getByRole("link", { name: "who changed it" }).click();
  await shows(page, "li", /2025-01-01 Ops [0-9a-f]+ Use more workers/);
  await page.getByRole("link", { name: "Use more workers" }).click();
  await shows(page, ".verdict", "239 of 400 hosts change");
  await shows(page, ".by", "2025-01-01 Ops");
});

inBrowser("a key says what its parameter means", {}, async (page, site, open) => {
  await open("/");
  await search(page, "web::port");
  await page.getByRole("option").first().click();
  await shows(page, "dd", "The port that nginx listens on.");
  await shows(page, "dt:text('Default') + dd", "8080");
});

inBrowser("a role leads to the values of a new host", {}, async (page, site, open) => {
  await open("/");
  await search(page, "role=web");
  await page.getByRole("option").filter({ hasText: /new.host/ }).click();
  await shows(page, "tr:has-text('profile::web::workers')", "data/roles/web.yaml:6");
});

inBrowser("levels without a file are folded", {}, async (page, site, open) => {
  const levels = Array.from({ length: 100 }, (_, number) => `  - {name: Spare ${number}, path: spare/${number}.yaml}\n`);
  site.edit("hiera.yaml", "hierarchy:\n", `hierarchy:\n${levels.join("")}`);
  await open("/hosts/web01.example.com");
  assert.equal(await page.getByText("Spare 99").isVisible(), false);
  assert.ok((await page.evaluate(() => document.documentElement.scrollHeight)) < 1500);
  await page.getByText("100 levels without a file").click();
  assert.equal(await page.getByText("Spare 99").isVisible(), true);
});

inBrowser("YAML and comparisons have color", {}, async (page, site, open) => {
  const colors = (selector, property) =>
    page.locator(selector).evaluateAll((all, property) => new Set(all.map((it) => getComputedStyle(it)[property])).size, property);
  await open("/files/data/common.yaml");
  assert.ok((await colors("[id^=L] span", "color")) >= 3);
  site.edit("data/common.yaml", "port: 443", "port: 8443");
  await open("/compare/revisions");
  await shows(page, "ins", "8443");
  assert.equal(await colors("ins, del", "backgroundColor"), 2);
});

inBrowser("lists that differ a lot are counted, and unfold", {}, async (page, site, open) => {
  const list = (prefix) => `mirrors: [shared, ${Array.from({ length: 40 }, (_, number) => prefix + number)}]`;
  site.write("data/nodes/web02.example.com.yaml", list("east"));
  site.write("data/nodes/web04.example.com.yaml", list("west"));
  await open("/compare/hosts?a=web02.example.com&b=web04.example.com");
  await shows(page, ".changes", /loses east0, .* and \d+ more.*gains west0, /s);
  await page.getByRole("link", { name: "show all" }).click();
  await shows(page, ".changes", /east39.*west39/s);
  assert.deepEqual(await violations(page), []);
});

inBrowser("a table downloads as CSV", {}, async (page, site, open) => {
  site.write("facts/odd.json", '{"role": "=1+1"}');
  await open("/hosts?q=odd");
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "CSV" }).click()]);
  assert.equal(download.suggestedFilename(), "hosts.csv");
  assert.match(fs.readFileSync(await download.path(), "utf8"), /^\ufeffhost,.*\nodd,.*,"""=1\+1""",.*\n$/);
});

function withEnvironments(site) {
  for (const name of ["production", "staging"]) {
    site.write(`environments/${name}/hiera.yaml`, "version: 5");
    site.write(`environments/${name}/data/common.yaml`, `stage: in ${name}`);
  }
  site.write("strata.toml", '[site]\nenvironmentpath = "environments"\nfacts = "facts"');
  site.write("facts/staging/lab.json", "{}");
  return [];
}

inBrowser("the environment can be chosen", { sizes: FLEET, serve: withEnvironments }, async (page, site, open) => {
  await open("/hosts/web01@staging/keys/stage");
  await shows(page, ".value", "in staging");
  await open("/hosts/web01.example.com/keys/stage");
  await shows(page, ".value", "in production");
  await page.getByText("Environment: production").click();
  assert.deepEqual(await violations(page), []);
  await page.getByRole("link", { name: "staging", exact: true }).click();
  await shows(page, ".value", "in staging");
  await open("/hosts");
  await page.getByRole("navigation", { name: "Environments" }).getByRole("link", { name: "staging" }).click();
  await shows(page, ".sub", "1 of 401 hosts");
});

// The frame fails the test for any request outside the prefix.
inBrowser("pages and scripts work below a prefix", { serve: () => ["--base-path", "/tools/strata"] }, async (page, site, open) => {
  assert.match(site.url, /\/tools\/strata$/);
  await open("/");
  await search(page, "web02 workers");
  await press(page, "Enter");
  await shows(page, "h1", "profile::web::workers");
  site.edit("data/roles/web.yaml", "workers: 4", "workers: 64");
  await shows(page, ".value", "64");
  await press(page, "g", "l");
  await shows(page, "h1", "Findings");
});

inBrowser("a stack's resource leads to its code, and shows in a comparison", { isInSample: true, example: "stacks" }, async (page, site, open) => {
  await open("/hosts/shop:live");
  await page.getByRole("link", { name: "resources", exact: true }).click();
  await page.locator(".declared .at").first().click();
  await shows(page, ":target", "resource ");
  await open("/compare/hosts?a=shop:live&b=shop:test");
  await shows(page, ".verdict", "resource");
  fs.rmSync(`${site.root}/shop/env/staging.tfvars`);
  await open("/compare/revisions");
  await shows(page, ".verdict", "1 retired");
});

inBrowser("a rendered file of Ansible leads to its variable", { isInSample: true, example: "ansible" }, async (page, site, open) => {
  await open("/hosts/web1");
  await page.getByRole("link", { name: "rendered files" }).click();
  await page.locator(".rendered > div").filter({ hasText: "server_name example.com;" }).getByRole("link", { name: "domain" }).click();
  await shows(page, "h1", "domain");
  site.edit("group_vars/live.yml", "example.com", '"{{ ansible_domain }}"');
  await shows(page, ".empty", "The value is unknown.");
  await shows(page, ".why", "ansible_domain is a fact");
});

inBrowser("a rendered file of a project leads to its template", { isInSample: true, example: "webstack" }, async (page, site, open) => {
  await open("/hosts/web1/catalog?q=file.gateway");
  const line = page.locator(".rendered > div").filter({ hasText: "10.0.0.0/8" }).first();
  await line.locator("a.line").click();
  await shows(page, "h1", "files/Caddyfile.tmpl");
  await shows(page, ":target", "not remote_ip ${network}");
  await open("/search?q=198.51.100.0/24");
  await page.getByRole("link", { name: "gateway.trusted" }).click();
  await shows(page, ".sub", "3 of 4 hosts");
});

inBrowser("the tabs follow the sites of a repository", { isInSample: true, example: "settings" }, async (page, site, open) => {
  await open("/");
  await search(page, "staging db.host");
  await press(page, "Enter");
  await shows(page, ".sub", "on staging");
  site.write("jobs/strata.toml", "[[settings");
  await shows(page, ".sites", "jobs cannot be read");
  site.write("jobs/nightly.yaml", "hour: 3");
  site.write("jobs/strata.toml", '[[settings]]\nname = "nightly"\nfiles = ["nightly.yaml"]');
  await shows(page, ".sites", "jobs 1 environment");
  fs.rmSync(`${site.root}/jobs`, { recursive: true });
  await page.locator(".sites").waitFor({ state: "detached" });
  await shows(page, ".sub", "on staging");
});

const PHONE = { width: 360, height: 800 };

inBrowser("a phone shows a value beside a long name, and where two long values differ", { example: "settings", viewport: PHONE }, async (page, site, open) => {
  const long = "eu-central-production-cluster-of-the-payment-team";
  const url = (end) => `url: https://example.com/${"a-long-segment/".repeat(12)}${end}\n`;
  site.write(`config/${long}.yaml`, `port: 8443\n${url("first")}`);
  site.write("config/staging.yaml", url("second"));
  site.write("strata.toml", [long, "staging"].map((name) => `[[settings]]\nname = "${name}"\nfiles = ["config/${name}.yaml"]\n`).join(""));
  await open("/");
  await shows(page, ".hosts", long);
  await open(`/hosts/${long}/keys/port`);
  const [value, place] = await Promise.all([".value > div > span:first-child", ".value .at"].map((it) => page.locator(it).boundingBox()));
  assert.ok(value.x + value.width <= place.x && place.x + place.width <= PHONE.width);
  await open("/compare/all");
  await shows(page, ".matrix", "first");
  await shows(page, ".matrix", "second");
});

const PAGES = [
  "/hosts?q=web1",
  "/hosts?where=facts.role ==",
  "/hosts/web01.example.com",
  "/hosts/web01.example.com/catalog",
  USERS,
  "/hosts/web01.example.com/keys/profile::web::listen",
  "/hosts/web01.example.com/keys/profile::usres",
  "/keys",
  "/keys/profile::users",
  "/files",
  "/files/data/common.yaml#L3",
  "/compare/hosts?a=web01.example.com&b=db03.example.com",
  "/compare/revisions",
  "/findings",
  "/search?q=port",
  "/search?q=example.com",
  "/history/profile::users",
  "/hosts/role=web",
];

for (const [colorScheme, width] of [["light", 1280], ["dark", 360]]) {
  const options = { sizes: FLEET, colorScheme, viewport: { width, height: 800 }, errors: /status of 40[04]/ };
  inBrowser(`pages are accessible and fit: ${colorScheme}, ${width} px`, options, async (page, site, open) => {
    site.edit("data/roles/web.yaml", "workers: 4", "workers: many");
    await open("/compare/revisions");
    await shows(page, ".verdict", "hosts change");
    for (const path of PAGES) {
      await open(path);
      await page.locator("[data-pending]").waitFor({ state: "detached" });
      assert.deepEqual(await violations(page), [], path);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, path);
    }
  });
}

const PAGES_OF_KINDS = {
  ansible: ["/hosts/web1", "/hosts/web1/catalog", "/files/roles/proxy/templates/site.conf.j2", "/compare/all"],
  settings: ["/hosts/live", "/compare/hosts?a=live&b=staging", "/compare/all"],
  stacks: ["/hosts/shop:live", "/hosts/shop:live/catalog", "/files/shop/main.tf", "/compare/hosts?a=shop:live&b=shop:test"],
  webstack: ["/hosts/web1", "/hosts/web1/catalog?q=gateway", "/search?q=0.0/8"],
};

for (const [example, paths] of Object.entries(PAGES_OF_KINDS)) {
  inBrowser(`pages are accessible and fit a phone: ${example}`, { example, colorScheme: "dark", viewport: PHONE }, async (page, site, open) => {
    for (const path of paths) {
      await open(path);
      await page.locator("[data-pending]").waitFor({ state: "detached" });
      assert.deepEqual(await violations(page), [], path);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), PHONE.width, path);
    }
  });
}

// Each test has its own site and server.
describe("in Chromium", { concurrency: 3 }, () => {
  for (const { name, run, skip } of tests.toReversed()) test(name, { skip }, run);
});
