// A scratch site, `strata serve` on it, and Chromium.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { chromium } from "playwright-core";

export const project = path.resolve(import.meta.dirname, "../..");
export const strata = path.resolve(process.env.STRATA_PROGRAM ?? `${project}/target/debug/strata`);

/** Any wait that is longer is a hang. Tests share one event loop, so on busy cores a test can take over ten times its own time. */
export const HANG_MS = 300_000;

/** The number of hosts for each role. Most tests need only a few. */
export const FLEET = { web: 240, db: 40, app: 120 };
const FEW = { web: 4, db: 3, app: 1 };

const CODE = {
  "init.pp": "class profile (\n  String $motd,\n  Array[String] $packages,\n  Hash[String, Hash] $users,\n) {}\n",
  "web.pp": "# @param port The port that `nginx` listens on.\nclass profile::web (\n  Integer $port = 8080,\n  Integer $workers,\n  String $listen = '',\n  Hash $vhosts = {},\n) {}\n",
};

/** A copy of an example, in a git repository of its own. */
export class Example {
  home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "strata-")));
  root = `${this.home}/site`;
  env = { PATH: process.env.PATH, HOME: this.home, GIT_CONFIG_NOSYSTEM: "1", STRATA_TEST: process.env.STRATA_TEST };

  /** `files` has further texts by their names. */
  constructor(name, files = {}) {
    fs.cpSync(`${project}/examples/${name}`, this.root, { recursive: true });
    for (const [file, text] of Object.entries(files)) this.write(file, text);
    this.commit("Add the site");
  }

  write(name, text) {
    fs.mkdirSync(path.dirname(`${this.root}/${name}`), { recursive: true });
    fs.writeFileSync(`${this.root}/${name}`, text);
  }

  edit(name, old, replacement) {
    const text = fs.readFileSync(`${this.root}/${name}`, "utf8");
    if (!text.includes(old)) throw new Error(`${name} lacks ${old}`);
    this.write(name, text.replace(old, replacement));
  }

  git(...words) {
    execFileSync("git", words, { cwd: this.root, env: this.env });
  }

  /** Fixed dates give the same commit ids in every screenshot. */
  commit(subject) {
    const date = "2025-01-01T00:00:00Z";
    const env = { ...this.env, GIT_AUTHOR_NAME: "Ops", GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date };
    execFileSync(`${project}/tools/testing/bin/commit`, [subject], { cwd: this.root, env });
  }

  /** Starts the server, and returns its address without the last slash. */
  async serve(...options) {
    const words = ["serve", "--quiet", "--listen", "127.0.0.1:0", ...options];
    this.server = spawn(strata, words, { cwd: this.root, env: this.env, stdio: ["ignore", "pipe", "inherit"] });
    for await (const line of createInterface(this.server.stdout)) return (this.url = line.slice(0, -1));
    throw new Error("the server did not start");
  }

  async close() {
    if (this.server?.kill()) await once(this.server, "exit");
    fs.rmSync(this.home, { recursive: true });
  }
}

/** The example site with more hosts and some Puppet code. */
export class Site extends Example {
  /** `sizes` has the number of hosts for each role. Without any, only the three of the example are left. */
  constructor(sizes = FEW) {
    const files = {};
    for (const [name, text] of Object.entries(CODE)) files[`modules/profile/manifests/${name}`] = text;
    for (const [role, count] of Object.entries(sizes)) {
      for (let number = { web: 3, db: 2, app: 1 }[role]; number <= count; number++) {
        const [name, family, major] = number % 3 ? ["Debian", "Debian", "12"] : ["Rocky", "RedHat", "9"];
        const services = number % 4 ? ["monitoring"] : ["monitoring", "backup"];
        const networking = { ip: `192.0.2.${number}` };
        const host = `${role}${String(number).padStart(2, "0")}.example.com`;
        files[`facts/${host}.json`] = JSON.stringify({ role, services, os: { name, family, release: { major } }, networking });
      }
    }
    super("site", files);
  }
}

/** Returns a page once it is complete. */
export async function load(url) {
  for (;;) {
    const response = await fetch(url);
    const text = await response.text();
    if (response.status !== 202 && !text.includes("data-pending")) return { status: response.status, text };
    await setTimeout(20);
  }
}

/** Starts the Chromium on `PATH`, or that in `CHROMIUM`. It cannot resolve any name. */
export function launch() {
  const found = process.env.PATH.split(path.delimiter).map((directory) => path.join(directory, "chromium")).find(fs.existsSync);
  const executablePath = process.env.CHROMIUM ?? found;
  if (!executablePath) throw new Error("cannot find `chromium`; install it, or set CHROMIUM");
  return chromium.launch({ executablePath, args: ["--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"] });
}
