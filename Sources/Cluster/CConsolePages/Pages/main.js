// The login, the header with its slider, and the loop that keeps the page up to date.
import { LoginNeeded, address, ask, here, route, session } from "./api.js";
import { backups } from "./backups.js";
import { cluster } from "./cluster.js";
import { count, empty, h, notice, time, update } from "./dom.js";
import { compare, events } from "./events.js";
import { moves } from "./moves.js";
import { object, objects } from "./objects.js";
import { sessions } from "./sessions.js";
import { work } from "./work.js";

// `load` gets a page's data, and `show` its elements. A page with `every` is loaded again after so many milliseconds, and each one
// when a definition, route or node has changed.
const pages = { cluster, work, sessions, objects, object, moves, backups, events, compare };
const [top, main] = ["top", "page"].map((id) => document.getElementById(id));
let shown = { hash: null };
/** The slider's position while its record is asked for. */
let sliding = null;
let isBusy = false;
let isDue = false;

function showLogin(problem) {
  [session.token, session.head, shown] = [null, null, { hash: null }];
  const onsubmit = (event) => {
    event.preventDefault();
    const token = event.currentTarget.elements.token.value.trim();
    if (!/^[\w.-]+$/.test(token)) return showLogin("A token has only letters, digits, '.', '_' and '-'.");
    session.token = token;
    refresh();
  };
  top.replaceChildren();
  main.replaceChildren(
    h("form.card.stack.login", { onsubmit },
      h("h1", "Log in to Kunlog"),
      h("label", "Token", h("input", { name: "token", type: "password", autocomplete: "off", required: true })),
      problem && notice("bad", problem),
      h("button.main", "Log in"),
      h("p.soft", "The command kunlog quickstart prints a login link. To create a token:"),
      h("pre", "kunlog access token create --name YOU --role admin")));
}

function slide(step) {
  sliding = Math.max(1, step);
  refresh();
}

function timeBar({ steps, moment, index, is_loading }) {
  const step = sliding ?? moment?.step ?? steps;
  const label = moment
    ? [h("strong", `Record ${moment.record}`), moment.time_milliseconds && ` · ${time(moment.time_milliseconds)} · ${moment.summary}`,
      !moment.is_verified && " · not verified: an older version has kept too few records"]
    : [h("strong", "Now"), ` · record ${index} · `, is_loading ? "loading the history…" : `${count(steps, "change")} so far`];
  const oninput = (event) => slide(Number(event.currentTarget.value));
  return h(`div.timebar.${moment ? "past" : ""}`,
    h("div.time",
      h("button", { "aria-label": "Earlier change", disabled: step <= 1, onclick: () => slide(step - 1) }, "←"),
      h("button", { "aria-label": "Later change", disabled: !moment, onclick: () => slide(step + 1) }, "→"),
      h("input", { type: "range", min: 1, max: Math.max(1, steps), value: step, oninput, "aria-label": "Moment in the history",
        "aria-valuetext": moment ? `record ${moment.record}` : "now" }),
      h("button", { disabled: !moment, onclick: () => (location.hash = here({ at: null, period: null })) }, "Now"),
      h("p.soft", label)));
}

function showHeader(head) {
  const current = route().page === "object" ? "objects" : route().page;
  const links = Object.entries(pages).filter(([, page]) => page.title)
    .map(([name, page]) => h("a", { href: address(name), "aria-current": name === current && "page" }, page.title));
  update(top,
    h("div.bar",
      h("div.brand", h("img", { src: "icon.svg", alt: "", width: 24, height: 24 }), "Kunlog", h("span.soft", head.cluster)),
      h("nav.pages", { "aria-label": "Pages" }, links),
      h("p.soft", `${head.user} (${head.role}) · `, h("button.link", { onclick: () => showLogin() }, "Log out"))),
    timeBar(head));
}

async function load() {
  let known;
  if (sliding != null) {
    const step = sliding;
    const answer = await ask("head", { step });
    known = step < answer.steps ? answer : null;
    history.replaceState(null, "", here({ at: known?.moment.record, period: null }));
    if (sliding === step) sliding = null;
  }
  const [hash, { page: name, parameters }] = [location.hash, route()];
  const head = (session.head = known ?? await ask("head", { at: parameters.at }));
  showHeader(head);
  const page = Object.hasOwn(pages, name) ? pages[name] : null;
  if (!page) return update(main, h("h1", "No such page"), empty("Choose a page from the menu above."));
  const version = head.last_change;
  const isOld = !parameters.at && Date.now() - shown.at >= page.every && !(page.showsOnlyLog && shown.index === head.index);
  if (shown.hash !== hash || shown.version !== version || shown.hasFailed || isOld) {
    main.ariaBusy = shown.hash !== hash;
    const data = await page.load(parameters);
    if (shown.name !== name) main.replaceChildren();
    shown = { hash, name, version, index: head.index, at: Date.now(), show: () => page.show(data, parameters) };
  }
  document.title = `${page.title ?? "Object"} · ${head.cluster} · Kunlog`;
  const silence = `The metadata log has had no leader, or has not answered, for ${head.silent_seconds} s. This page may be out of date.`;
  update(main, head.silent_seconds && notice("bad", silence), shown.show());
}

async function refresh() {
  isDue = true;
  if (isBusy) return;
  isBusy = true;
  while (isDue && session.token) {
    isDue = false;
    try {
      await load();
    } catch (error) {
      [sliding, shown.hasFailed] = [null, true];
      if (error instanceof LoginNeeded) showLogin(error.message);
      else update(main, notice("bad", error.message), shown.hash === location.hash ? shown.show() : h("h1", "This page could not be loaded"));
    }
    main.ariaBusy = false;
  }
  isBusy = false;
}

function arrive() {
  const token = location.hash.match(/^#token=([\w.-]+)$/)?.[1];
  if (token) {
    session.token = token;
    history.replaceState(null, "", "#/cluster");
  }
  document.getElementById("dialog").close();
  if (!session.token) return showLogin();
  if (!shown.hash) update(main, empty("Loading…"));
  refresh();
}

addEventListener("hashchange", arrive);
setInterval(() => document.hidden || refresh(), 1000);
arrive();
