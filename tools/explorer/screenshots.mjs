// Writes the screenshots in docs/images.

import { Example, FLEET, Site, launch, project } from "./harness.mjs";

const WIDE = { width: 1200, height: 640 };
const USERS = "/hosts/web01.example.com/keys/profile::users";
const SHOTS = {
  key: [USERS, { viewport: { ...WIDE, height: 1230 } }],
  hosts: ["/hosts?q=web"],
  host: ["/hosts/web01.example.com"],
  values: ["/keys/profile::web::workers", { viewport: { ...WIDE, height: 480 } }],
  file: ["/files/data/roles/web.yaml#L6"],
  compare: ["/compare/hosts?a=web01.example.com&b=web03.example.com"],
  table: ["/compare/all?node=web01*+web02*+web03*+db01*"],
  revisions: ["/compare/revisions", { viewport: { ...WIDE, height: 560 } }],
  findings: ["/findings"],
  phone: [USERS, { viewport: { width: 360, height: 740 }, colorScheme: "dark" }],
};

async function shoot(name, url, options) {
  const page = await browser.newPage({ viewport: WIDE, ...options });
  await page.goto(url);
  await page.screenshot({ path: `${project}/docs/images/${name}.png` });
  await page.close();
}

const [site, ansible, browser] = [new Site(FLEET), new Example("ansible"), await launch()];
try {
  site.edit("data/common.yaml", "port: 443", "port: 8443");
  site.commit("Move the web port");
  site.edit("data/roles/web.yaml", "  - goaccess", "  - goaccess\n  - certbot");
  site.edit("data/roles/web.yaml", "workers: 4", 'workers: "8"');
  const url = await site.serve();
  // These wait for the work in the background.
  for (const path of ["/api/findings", "/api/compare/revisions", "/api/compare/hosts?a=web01&b=web03"]) await fetch(url + path);
  for (const [name, [path, options]] of Object.entries(SHOTS)) await shoot(name, url + path, options);
  await shoot("rendered", `${await ansible.serve()}/hosts/web1/catalog`, { viewport: { ...WIDE, height: 520 } });
} finally {
  await browser.close();
  await site.close();
  await ansible.close();
}
