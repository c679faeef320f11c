// The address of the page, requests to the console, and actions.
import { dialog, h, notice } from "./dom.js";

export class LoginNeeded extends Error {}

export const session = {
  /** What /api/head has said last. */
  head: null,
  get token() { return localStorage.getItem("token"); },
  set token(text) { text ? localStorage.setItem("token", text) : localStorage.removeItem("token"); },
  /** The past cannot be changed. */
  get mayAct() { return this.head?.role !== "reader" && !route().parameters.at; },
};

const encoded = (parameters) =>
  new URLSearchParams(Object.entries(parameters).filter(([, value]) => value != null && value !== "" && value !== false)).toString();

/** All that a page shows is in its address: #/object?kind=table&id=16384&at=120. */
export function route() {
  const [, page, query] = location.hash.match(/^#\/(\w+)(?:\?(.*))?$/) ?? [null, "cluster"];
  return { page, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/** The address of a page, at the present page's moment unless `at` is given. */
export const address = (page, parameters = {}) => `#/${page}?${encoded({ at: route().parameters.at, ...parameters })}`.replace(/\?$/, "");
export const here = (changes) => address(route().page, { ...route().parameters, ...changes });
export const objectLink = (kind, id, name) => h("a", { href: address("object", { kind, id }) }, name);

export async function ask(name, parameters = {}, method = "GET") {
  let response;
  try {
    const signal = AbortSignal.timeout(30_000);
    response = await fetch(`api/${name}?${encoded(parameters)}`, { method, signal, headers: { Authorization: `Bearer ${session.token}` } });
  } catch {
    throw new Error("The console's server is not responding. This page keeps retrying.");
  }
  if (response.ok) return response.json();
  throw new (response.status === 401 ? LoginNeeded : Error)(await response.text());
}

/** A form whose fields become parameters of the page. */
export function filters(...content) {
  const onsubmit = (event) => {
    event.preventDefault();
    const values = [...event.currentTarget.elements].filter((field) => field.name)
      .map((field) => [field.name, field.type === "checkbox" ? field.checked && 1 : field.value.trim()]);
    location.hash = here({ offset: null, to: null, ...Object.fromEntries(values) });
  };
  return h("form.filters", { onsubmit }, content, h("button", "Show"));
}

export const field = (label, name, placeholder) => h("label", label, h("input", { name, placeholder, value: route().parameters[name] ?? "" }));

/** A button that asks first, and shows the command that it will run. `choices` are fields whose values complete the action. */
export function action(label, question, parameters, choices = () => []) {
  if (!session.mayAct) return false;
  async function confirm() {
    const inputs = [...document.querySelectorAll("dialog[open] :is(input, select)")];
    const chosen = { ...parameters, ...Object.fromEntries(inputs.map((it) => [it.name, it.type === "checkbox" ? it.checked && 1 : it.value])) };
    const form = h("div.stack", { oninput: confirm }, choices());
    try {
      const { command } = await ask("command", chosen);
      const button = h("button.main", { onclick: () => run(question, command, chosen) }, label);
      dialog(question, [form, h("p.soft", "This runs the following command, with your token:"), h("pre", command)], button);
    } catch (error) {
      dialog(question, [form, notice("bad", error.message)]);
    }
  }
  // The key keeps a button from turning into another action during a click.
  return h("button", { onclick: confirm, "data-key": question }, `${label}…`);
}

async function run(question, command, parameters) {
  const show = (...content) => dialog(question, [h("pre", command), h("div.stack", { role: "status" }, content)]);
  const isShown = () => document.getElementById("dialog").open;
  show(h("p.soft", "Running…"));
  try {
    const { output, is_running, has_failed } = await ask("run", parameters, "POST");
    const result = has_failed ? notice("bad", "The command has failed.") : notice("", is_running ? "The command is still running." : "Done.");
    if (isShown() || has_failed) show(result, output && h("pre", output));
  } catch (error) {
    show(notice("bad", `${error.message} The command may have run: check the Events page.`));
  }
}
