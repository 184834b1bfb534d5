// Follows every link of the explorer, in each example that is a site.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { describe, test } from "node:test";
import { Example, HANG_MS, load, strata } from "./harness.mjs";
import { OpenApi } from "./openapi.mjs";

const BASE_PATH = "/tools/strata";

const EXAMPLES = [
  ...["clone", "control", "first", "gate", "puppet", "site"],
  ...["cluster", "document", "hierarchy", "webstack"],
  ...["stacks", "terraform", "terragrunt"],
  ...["ansible", "settings"],
];
/** One example of each kind. `STRATA_LONG=1` takes all. */
const SAMPLE = ["gate", "webstack", "stacks", "ansible", "settings"];
/** Strata does not guess a layered project or a document. Each of these has the facts of one host. */
const WITHOUT_SITE_FILE = { document: "web01.json", hierarchy: "facts.json" };

const ENTITIES = { "&amp;": "&", "&lt;": "<", "&gt;": ">", "&quot;": '"' };
const unescaped = (html) => html.replace(/&\w+;/g, (entity) => ENTITIES[entity]);

/** Returns each page by its address, and the address of a page with each link. */
async function crawl(start, further) {
  const pages = new Map();
  const links = new Map([[start, start], ...further.map((link) => [link, start])]);
  const newHosts = new Map();
  for (const [link, source] of links) {
    const address = link.split("#")[0];
    if (pages.has(address)) continue;
    const { status, text } = await load(address);
    assert.equal(status, 200, `${source} links to ${link}`);
    pages.set(address, text);
    for (const [, target] of text.matchAll(/ href="([^"]*)"/g)) {
      const next = new URL(unescaped(target), address).href;
      assert.ok(next.startsWith(start), `${address} links to ${next}`);
      if (!isRepetition(next, newHosts)) links.getOrInsert(next, address);
    }
  }
  return { pages, links };
}

/** A new host has all the pages of its model again, so the crawl takes only the first one of each form. */
function isRepetition(link, newHosts) {
  const name = decodeURIComponent(link).match(/(?:\/hosts\/|[?&]\w+=)([^/&]*?(like:|=|\(new\))[^/&?#]*)/);
  if (!name || name[1].includes("==")) return false;
  return newHosts.getOrInsert(name[2], name[1]) !== name[1] || link.includes("/compare/");
}

/** Gives the comparison of revisions something to link to. */
function changeNumbers(site) {
  for (const file of fs.globSync("**/*.{yaml,yml,tfvars}", { cwd: site.root })) {
    const text = fs.readFileSync(`${site.root}/${file}`, "utf8");
    site.write(file, text.replace(/(?<!version|major)([:=] )(\d+)$/m, (_, sign, number) => sign + (Number(number) + 1)));
  }
}

function checkLine(site, link, page) {
  const { pathname, hash } = new URL(link);
  const file = decodeURIComponent(pathname.split("/files/").slice(1).join("/files/"));
  const number = Number(hash.slice("#L".length));
  const written = fs.readFileSync(`${site.root}/${file}`, "utf8").split("\n")[number - 1];
  const row = page.match(new RegExp(`<div id="L${number}".*?</a>(.*?)<span class="fates"`, "s"));
  assert.ok(row, `${link} has no such line`);
  const shown = unescaped(row[1].replace(/<[^>]*>/g, ""));
  const [beforeSecret] = shown.split(/ *\(sensitive\)|…/);
  assert.ok(shown === written || (beforeSecret !== shown && written.startsWith(beforeSecret)), `${link} shows ${shown} for ${written}`);
}

/** Each page is also JSON, in which each link works too. */
async function checkApi(site, document, address) {
  const [, prefix, rest] = address.slice(site.url.length).match(/^(\/sites\/[^/]+)?(.*)$/);
  const template = document.templateOf(`/api${rest.split("?")[0]}`);
  const isForm = /^\/(compare\/hosts|new-host)/.test(rest) && !/[?&](b|model|name|facts)=/.test(rest);
  if (!template || isForm) return [];
  const response = await fetch(`${site.url}${prefix ?? ""}/api${rest}`);
  assert.equal(response.status, 200, response.url);
  const answer = JSON.stringify(await document.check(template, response));
  return Array.from(answer.matchAll(/"(?:all|page)":"(\/[^"]*)"/g), ([, link]) => new URL(link, site.url).href);
}

describe("no link is dead", { concurrency: 2 }, () => {
  for (const name of process.env.STRATA_LONG === "1" ? EXAMPLES : SAMPLE) {
    test(name, { timeout: 2 * HANG_MS }, async () => {
      const site = new Example(name);
      try {
        if (name in WITHOUT_SITE_FILE) {
          site.write("facts/web1.json", fs.readFileSync(`${site.root}/${WITHOUT_SITE_FILE[name]}`));
          execFileSync(strata, ["init", "--quiet"], { cwd: site.root, env: site.env });
          site.commit("Add the site file");
        }
        changeNumbers(site);
        await site.serve("--base-path", BASE_PATH);
        // Only the form makes a host that has just a name.
        const hasNewHosts = (await load(`${site.url}/`)).text.includes("/new-host");
        const { pages, links } = await crawl(`${site.url}/`, hasNewHosts ? [`${site.url}/new-host?name=mail7`] : []);
        assert.equal(hasNewHosts, [...pages.keys()].some((address) => /\/hosts\/mail7.*\/keys\//.test(address)));
        const toLines = [...links.keys()].filter((link) => link.includes("#L"));
        assert.ok(toLines.length > 0);
        for (const link of toLines) checkLine(site, link, pages.get(link.split("#")[0]));

        const document = await OpenApi.of(site.url);
        const ofApi = new Set();
        for (const address of pages.keys()) {
          for (const link of await checkApi(site, document, address)) ofApi.add(link);
        }
        for (const link of ofApi) assert.equal((await load(link)).status, 200, link);
      } finally {
        await site.close();
      }
    });
  }
});
