// Asks the examples the questions whose answers are easy to get wrong: origins, unknown values, new hosts and filters.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { describe, test } from "node:test";
import { Example, HANG_MS, load, strata } from "./harness.mjs";

const tests = [];

function onExample(name, example, files, steps, options = {}) {
  const run = async () => {
    const site = new Example(example, files);
    try {
      Object.assign(site.env, options.env);
      await site.serve();
      const page = async (path) => {
        const { status, text } = await load(site.url + path);
        assert.equal(status, 200, `${path}: ${text}`);
        return text;
      };
      await steps({ site, page, api: async (path) => JSON.parse(await page(`/api${path}`)) });
    } finally {
      await site.close();
    }
  };
  tests.push({ name, run, skip: options.skip });
}

const lineOf = (site, { file, line }) => fs.readFileSync(`${site.root}/${file}`, "utf8").split("\n")[line - 1];
const linkIn = (page, pattern) => page.match(new RegExp(`href="([^"]*${pattern}[^"]*)"`))[1];

onExample("a default of a member is credited to its type", "stacks", {}, async ({ site, api }) => {
  const { locations } = await api("/hosts/shop:staging/keys/var.database.backup_days");
  assert.match(lineOf(site, locations[0]), /optional\(number, 1\)/);
});

const OPEN_STACK = {
  "open/main.tf": `variable "region" {}
    data "a_user" "me" {}
    locals { owner = data.a_user.me.name }
    module "net" {
      source = "example/net/aws"
      region = var.region
    }`,
  "strata.toml": '[[stack]]\ndirectory = "open"',
};

onExample("what a stack leaves open is unknown, and says why", "stacks", OPEN_STACK, async ({ page, api }) => {
  const text = (await page("/hosts/open")).replace(/<[^>]*>/g, "");
  assert.match(text, /var.region is unknown: it has no default/);
  assert.match(text, /local.owner is unknown: it depends on data.a_user.me.name/);
  assert.match(text, /module.net.region is unknown: it depends on var.region/);
  assert.match((await api("/hosts/open/catalog")).gaps[0].reason, /example\/net\/aws.*strata fetch modules/);
  for (const table of ["/hosts/open", "/compare/all", "/keys/local.owner"]) {
    for (const text of [await page(table), await page(`/csv${table}`)]) {
      assert.match(text, /\(unknown\)/, table);
      assert.doesNotMatch(text, /known after apply|no value|not set/, table);
    }
  }
});

const TYPED_FACTS = {
  "facts/vm1.yaml": "is_virtual: true\nprocessors: {count: 2}\nmemory: 8 GiB\nzip: '10'",
  "manifests/site.pp": `notify { "\${$facts['is_virtual'] =~ Boolean} \${$facts['processors']['count'] + 1} \${$facts['memory']} \${$facts['zip'] =~ String}": }`,
};

onExample("a new host has facts of the usual types", "site", TYPED_FACTS, async ({ site, api }) => {
  const facts = "is_virtual=false processors.count=8 memory=32 GiB zip=20";
  const { name } = await api(`/new-host?${new URLSearchParams({ model: "vm1", facts })}`);
  assert.match(JSON.stringify(await api(`/hosts/${encodeURIComponent(name)}/catalog`)), /true 9 32 GiB true/);
  site.write("manifests/site.pp", TYPED_FACTS["manifests/site.pp"].replace(/.*/, "node /^vm/ { $& }"));
  const given = ["is_virtual=false", "processors.count=8", "memory=32 GiB", "zip=20"].flatMap((fact) => ["--fact", fact]);
  const catalog = spawnSync(strata, ["catalog", "--node", "vm9", ...given], { cwd: site.root, env: site.env, encoding: "utf8" });
  assert.match(catalog.stdout, /true 9 32 GiB true/);
});

onExample("a new host with only a name has pages", "site", {}, async ({ page }) => {
  assert.match(await page(linkIn(await page("/new-host?name=mail7"), "mail7[^\"]*/keys/")), /mail7/);
});

onExample("each line of a rendered file has its own origin", "webstack", {}, async ({ site, api }) => {
  const lines = async (name) => (await api(`/hosts/web1/catalog?q=file.${name}`)).resources[0].lines.content;
  for (const { text, location } of await lines("gateway")) {
    assert.ok(text.startsWith(lineOf(site, location).split("${")[0]), text);
  }
  for (const { text, location, from } of await lines("resolvers")) {
    assert.match(lineOf(site, location), /nameserver/);
    assert.ok(lineOf(site, from[0].location).includes(text.trim().split(" ")[1]));
  }
});

onExample("a search and a filter say what they leave out", "site", { "data/roles/db.yaml": "a: [" }, async ({ page, api }) => {
  assert.deepEqual((await api("/search?q=absent")).not_searched, ["data/roles/db.yaml"]);
  assert.match(await page("/search?q=absent"), /db.yaml was not searched/);
  assert.match(await page("/findings?q=absent"), /the filter leaves out \d+ finding/);
});

const withLevel = (level) => `env: [{name: PORT, value: 80}, {name: LOG_LEVEL, value: ${level}}]`;

onExample("a comparison names a member of a list", "settings", { "config/default.yaml": withLevel("info"), "config/live.yaml": "{}" }, async ({ site, page }) => {
  site.write("config/default.yaml", withLevel("debug"));
  const address = "/compare/revisions?q=LOG_LEVEL";
  assert.match((await page(address)).replace(/<[^>]*>/g, ""), /env\[LOG_LEVEL\].value/);
  assert.match(await page("/compare/revisions?q=absent"), /The filter leaves out all changes/);
  assert.match(await page(`/csv${address}`), /^env\[LOG_LEVEL\].value,/m);
});

const BROKEN_VARIABLES = { "shop/env/live.tfvars": '# Live\npassword = my hunter2' };

onExample("a finding in a broken file leads to its line", "stacks", BROKEN_VARIABLES, async ({ page, api }) => {
  const file = await page(linkIn(await page("/findings"), "live.tfvars#L2"));
  assert.match(file, /id="L2".*password/);
  assert.doesNotMatch(file, /hunter2/);
  assert.deepEqual((await api("/search?q=absent")).not_searched, ["shop/env/live.tfvars"]);
});

onExample("a finding about an unknown group leads to its file", "ansible", { "group_vars/wbe.yml": "port: 80" }, async ({ page, api }) => {
  assert.deepEqual((await api("/search?q=port")).not_searched, ["group_vars/wbe.yml"]);
  assert.match(await page(linkIn(await page("/findings"), "wbe.yml#L1")), /id="L1".*port/);
});

const UNREAD_VARIABLES = {
  "group_vars/live.yml": "a: 1\npassword:hunter2\n",
  "group_vars/web.json": '{"password":\n "hunter2",\n',
  "group_vars/db/vars": 'password: "\n  hunter2\n',
  "roles/database/defaults/main.yml": 'password: "\n  hunter2\n',
  "group_vars/wbe.yml": "api_key: {a: hunter2}\npassword:\n  hunter2\n",
};

for (const [file, text] of Object.entries(UNREAD_VARIABLES)) {
  onExample(`${file} is not read, so its page shows no secret`, "ansible", { [file]: text }, async ({ page }) => {
    assert.doesNotMatch(await page(linkIn(await page("/findings"), `${file}#L`)), /hunter2/);
  });
}

const MERGED_BY_CODE = {
  "manifests/site.pp": "$all = lookup('extras', {merge => unique})",
  "data/common.yaml": "extras: [a]",
  "data/roles/web.yaml": "extras: [b]",
};

onExample("a key that code merges says which value it shows", "site", MERGED_BY_CODE, async ({ site, page, api }) => {
  const address = "/hosts/web01.example.com/keys/extras";
  assert.deepEqual((await api(address)).value, ["b", "a"]);
  assert.deepEqual((await api(linkIn(await page(address), "merge=own"))).value, ["b"]);
  const lookup = spawnSync(strata, ["lookup", "extras", "--node", "web01.example.com"], { cwd: site.root, env: site.env, encoding: "utf8" });
  assert.match(lookup.stderr, /this value has the merge `first`/);
});

/** The relay of WSL is such another user. Only root can start a program as one. */
function statusForOtherUser(url) {
  return spawnSync("curl", ["-s", "-o", "/dev/null", "-w", "%{http_code}", url], { uid: 65534, encoding: "utf8" }).stdout;
}

onExample("under WSL, the printed address admits whoever has it", "site", {}, async ({ site }) => {
  const bare = `${new URL(site.url).origin}/api/hosts`;
  assert.equal(statusForOtherUser(`${site.url}/api/hosts`), "200");
  assert.equal(statusForOtherUser(bare), "403");
  assert.equal((await fetch(bare)).status, 200);
}, { env: { WSL_DISTRO_NAME: "Debian" }, skip: process.getuid() !== 0 && "only root can ask as another user" });

describe("the answers", { concurrency: 2 }, () => {
  for (const { name, run, skip } of tests) test(name, { skip, timeout: 2 * HANG_MS }, run);
});
