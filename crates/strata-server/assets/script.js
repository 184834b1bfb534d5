// Search, keyboard navigation and live updates. Every page also works without them.

const $ = (selector) => document.querySelector(selector);
const all = (selector) => [...document.querySelectorAll(selector)];
const sleep = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));
const create = (name, properties) => Object.assign(document.createElement(name), properties);

/** The address of the home page, without its last slash. Its path may have a prefix or a token. */
const root = location.origin + $("a.brand").pathname.slice(0, -1);

// Loading a page in place

/** `fetch` would need `DOMParser`, which the security policy forbids. */
function request(address) {
  return new Promise((resolve, reject) => {
    const request = Object.assign(new XMLHttpRequest(), { onerror: reject, onload: () => resolve(request.response) });
    request.open("GET", address);
    request.responseType = "document";
    request.send();
  });
}

/** Changes only what differs, which keeps the focus, typed text, open details and the scroll position. */
function morph(old, fresh) {
  if (old.isEqualNode(fresh) || old.nodeName === "DATALIST") return;
  if (old.nodeName !== fresh.nodeName || old.nodeType !== Node.ELEMENT_NODE) return old.replaceWith(fresh);
  for (const { name } of [...old.attributes]) {
    if (!fresh.hasAttribute(name) && name !== "open") old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) old.setAttribute(name, value);
  const [olds, freshes] = [[...old.childNodes], [...fresh.childNodes]];
  freshes.forEach((child, at) => (at < olds.length ? morph(olds[at], child) : old.append(child)));
  olds.slice(freshes.length).forEach((child) => child.remove());
}

let startedLoads = 0;
let shownLoad = 0;

/** Resolves to whether the content changed. A later load wins only once it has ended, or slow ones could cancel each other for ever. */
async function load() {
  const own = ++startedLoads;
  let page = await request(location.href);
  // The old content stays for a moment, so that a quick result does not flicker.
  for (let tries = 0; tries < 4 && own > shownLoad && page?.querySelector("[data-pending]"); tries++) {
    await sleep(75);
    page = await request(location.href);
  }
  if (own < shownLoad || !page) return false;
  shownLoad = own;
  const before = $("main").textContent;
  for (const id of ["frame", "revision"]) morph(document.getElementById(id), page.getElementById(id));
  document.title = page.title;
  document.body.dataset.version = page.body.dataset.version;
  loadResult();
  return before !== $("main").textContent;
}

let isWaiting = false;

/** Asks until no part is pending. A request may fail, and a busy server sends no page. */
async function loadResult() {
  if (isWaiting) return;
  isWaiting = true;
  while ($("[data-pending]")) {
    if (!(await load().catch(() => false))) await sleep(250);
  }
  isWaiting = false;
}

// Following changes

function announce(text, milliseconds) {
  $("#status").textContent = text;
  clearTimeout(announce.timer);
  if (milliseconds) announce.timer = setTimeout(announce, milliseconds, "");
}

/** Browsers allow few connections to one server, so hidden tabs ask only once a minute. */
function untilVisible() {
  const shown = new Promise((resolve) => addEventListener("visibilitychange", resolve, { once: true }));
  return Promise.race([shown, sleep(60_000)]);
}

async function follow() {
  let isLost = false;
  for (;;) {
    if (document.hidden) await untilVisible();
    try {
      const known = document.body.dataset.version;
      const { version } = await (await fetch(`${root}/api/site?after=${known}`)).json();
      if (version === undefined) throw new Error("the server refused the request");
      if (isLost) announce("");
      isLost = false;
      if (String(version) === known) continue;
      if (await load()) announce("Updated", 2000);
      // A busy server sends no page, and would otherwise be asked again at once.
      if (document.body.dataset.version === known) await sleep(250);
    } catch {
      // Leaving the page also ends the request, so the first failure says nothing.
      if (isLost) announce("The server does not answer. This page may be out of date.");
      isLost = true;
      await sleep(1000);
    }
  }
}

// Search

const search = $("#search");
const [field, matches] = [search.elements.q, $("#matches")];

async function find(parameters) {
  const answer = await fetch(`${root}/api/search?${new URLSearchParams(parameters)}`);
  const found = await answer.json();
  const all = [...(found.matches ?? []), ...(found.in_other_sites ?? [])];
  // The only site needs no name.
  return found.in_other_sites ? all : all.map(({ site, ...rest }) => rest);
}

/** Puts the page of all matches before the first value, because whoever looks for a value wants each place. */
function withAllValues(found) {
  const names = found.filter(({ kind }) => kind !== "value").slice(0, 9);
  const values = found.filter(({ kind }) => kind === "value");
  const page = `${root}/search?${new URLSearchParams({ q: field.value })}`;
  const all = values.length > 0 ? [{ kind: "search", name: `All values with ${field.value.trim()}`, page }] : [];
  return [...names, ...all, ...values].slice(0, 12);
}

function show(found) {
  matches.replaceChildren(
    ...withAllValues(found).map(({ site, kind, name, host, page, location }, at) => {
      const option = create("a", { href: page, id: `match-${at}`, role: "option", tabIndex: -1 });
      const place = location ? `${location.file}:${location.line}` : kind.replace("-", " ");
      const words = [host ? `on ${host}` : place, site].filter(Boolean);
      const about = create("span", { className: "soft", textContent: words.join(" · ") });
      option.append(create("span", { className: "mono", textContent: name }), " ", about);
      return option;
    }),
  );
  matches.hidden = found.length === 0;
  field.ariaExpanded = !matches.hidden;
  select(0);
}

const selected = () => matches.querySelector('[aria-selected="true"]');

function select(position) {
  const options = [...matches.children];
  const chosen = options.at(position % options.length);
  for (const option of options) option.ariaSelected = option === chosen;
  if (chosen) field.setAttribute("aria-activedescendant", chosen.id);
  else field.removeAttribute("aria-activedescendant");
}

let searching;

async function suggest() {
  const text = field.value;
  const found = text.trim() ? await find([...new FormData(search), ["limit", 8]]).catch(() => []) : [];
  if (text === field.value && document.activeElement === field) show(found);
}

for (const name of ["input", "focus"]) field.addEventListener(name, () => (searching = suggest()));
field.addEventListener("blur", () => show([]));
// A click must not take the focus, which would close the list under the pointer.
matches.addEventListener("mousedown", (event) => event.preventDefault());
search.addEventListener("submit", async (event) => {
  event.preventDefault();
  await searching;
  if (selected()) selected().click();
  else search.submit();
});

// Filters

document.addEventListener("input", async ({ target }) => {
  if (!target.form?.matches(".filter")) return;
  if (target.name === "q") {
    // The other fields may be half typed, so they wait for Enter.
    const address = new URL(location.href);
    address.searchParams.delete("page");
    if (target.value) address.searchParams.set("q", target.value);
    else address.searchParams.delete("q");
    history.replaceState(null, "", address);
    await load();
  } else if (target.list) {
    const found = await find({ q: target.value, kind: "host" });
    target.list.replaceChildren(...found.map(({ name }) => create("option", { value: name })));
  }
});

// Keyboard

/** Moves on from the focus, from the line that the address names, or from the top of the window. */
function move(step) {
  const rows = all("main [data-row]").filter((row) => !(row.matches("summary") ? row.parentElement.parentElement : row).closest("details:not([open])"));
  const here = document.activeElement.closest("main *") ?? $("main :target");
  const side = step > 0 ? Node.DOCUMENT_POSITION_FOLLOWING : Node.DOCUMENT_POSITION_PRECEDING;
  const ahead = rows.filter((row) => (here ? here.compareDocumentPosition(row) & side : row.getBoundingClientRect().top > 0));
  const row = step < 0 && here ? ahead.at(-1) : ahead[0];
  row?.focus({ preventScroll: true });
  row?.scrollIntoView({ block: "nearest" });
  return row;
}

function inField({ key, target }) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[key];
  if (key === "Escape") target.blur();
  else if (step && target === field) select([...matches.children].indexOf(selected()) + step);
  else return key === "ArrowDown" && !target.list && move(1);
  return true;
}

/** Returns whether the key was handled. */
function onPage({ key }, previous) {
  const use = (selector, method) => {
    $(selector)?.[method]();
    return $(selector);
  };
  if (previous === "g" && /^[a-z]$/.test(key)) return use(`[data-go="${key}"]`, "click");
  const actions = {
    "/": () => use("#search input", "focus") && use("#search input", "select"),
    "?": () => use("dialog", "showModal"),
    f: () => use(".filter input", "focus"),
    j: () => move(1),
    k: () => move(-1),
    ArrowDown: () => move(1),
    ArrowUp: () => move(-1),
    ArrowLeft: () => use('[rel="prev"]', "click"),
    ArrowRight: () => use('[rel="next"]', "click"),
  };
  return actions[key]?.();
}

let previousKey;

document.addEventListener("keydown", (event) => {
  // Some layouts need AltGr for `/`, which Windows reports as Ctrl and Alt.
  const isCommand = (event.ctrlKey || event.altKey || event.metaKey) && !event.getModifierState("AltGraph");
  const isSelecting = event.shiftKey && event.key.startsWith("Arrow");
  if (isCommand || isSelecting || event.isComposing || $("dialog").open) return;
  const isTyping = event.target.matches("input");
  if (isTyping ? inField(event) : onPage(event, previousKey)) event.preventDefault();
  previousKey = isTyping ? undefined : event.key;
});
$("#help").addEventListener("click", () => $("dialog").showModal());

const current = $("aside [aria-current]");
if (current && current.offsetTop > $("aside").clientHeight - 100) $("aside").scrollTop = current.offsetTop - $("aside").clientHeight / 2;
loadResult();
follow();
