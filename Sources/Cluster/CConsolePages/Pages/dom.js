// Elements are made here and nowhere else. Strings become text nodes, so nothing that the cluster says is read as HTML.

/** `h("a.tag", {href}, "text")`. Properties that begin with "on" are handlers. Children may be nested arrays, or false. */
export function h(name, properties, ...children) {
  const [tag, ...classes] = name.split(".");
  const isDrawing = tag === "svg" || tag === "path";
  const element = isDrawing ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  element.classList.add(...classes.filter(Boolean));
  if (properties?.constructor !== Object) [children, properties] = [[properties, ...children], {}];
  for (const [key, value] of Object.entries(properties)) {
    if (key.startsWith("on")) element[key] = value;
    else if (key === "share") element.style.width = `${Math.min(100, value * 100)}%`;
    else if (value !== false && value != null) element.setAttribute(key, value === true ? "" : value);
  }
  element.append(...present(children));
  return element;
}

const present = (children) => children.flat(Infinity).filter((child) => child !== false && child != null && child !== "");

/** Gives an element new children, and keeps what is the same: focus, selection, typed text and open details survive. */
export function update(element, ...children) {
  const fresh = present(children).map((child) => (child instanceof Node ? child : document.createTextNode(child)));
  const old = [...element.childNodes];
  fresh.forEach((node, place) => (old[place] ? morph(old[place], node) : element.append(node)));
  old.slice(fresh.length).forEach((node) => node.remove());
}

function morph(old, fresh) {
  if (old.nodeName !== fresh.nodeName || old.dataset?.key !== fresh.dataset?.key) return old.replaceWith(fresh);
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== fresh.data) old.data = fresh.data;
    return;
  }
  const hasNewValue = old.getAttribute("value") !== fresh.getAttribute("value");
  for (const { name } of [...old.attributes]) if (name !== "open" && !fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) {
    if (name === "style") old.style.width = fresh.style.width;
    else if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  if (hasNewValue) old.value = fresh.getAttribute("value") ?? "";
  for (const handler of ["onclick", "oninput", "onsubmit", "onpointerdown", "onpointermove", "onpointerup", "onpointerleave"]) old[handler] = fresh[handler];
  update(old, [...fresh.childNodes]);
}

export const count = (number, word, plural = `${word}s`) => `${number.toLocaleString("en")} ${number === 1 ? word : plural}`;
export const rate = (number) => (number == null ? "" : `${number.toLocaleString("en", { maximumFractionDigits: number < 10 ? 1 : 0 })}/s`);

export function size(bytes) {
  if (bytes == null) return "";
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${Number((bytes / 1000 ** power).toPrecision(3))} ${["B", "kB", "MB", "GB", "TB"][power]}`;
}

export function duration(milliseconds) {
  if (milliseconds < 1000) return `${Number(milliseconds.toPrecision(3))} ms`;
  if (milliseconds >= 7_200_000) return `${Math.round(milliseconds / 3_600_000)} h`;
  return milliseconds < 120_000 ? `${Number((milliseconds / 1000).toPrecision(2))} s` : `${Math.round(milliseconds / 60_000)} min`;
}

export const time = (milliseconds) => `${new Date(milliseconds).toISOString().slice(0, 19).replace("T", " ")} UTC`;
export const clock = (milliseconds) => time(milliseconds).slice(11, 19);
export const figure = (text) => h("span.number", text);
export const tag = (text, tone = "") => h(`span.tag.${tone}`, text);
export const empty = (text) => h("p.empty", text);
export const notice = (tone, ...text) => h(`p.notice.${tone}`, { role: tone === "bad" ? "alert" : null }, text);
export const meter = (share) => h("div.meter", h("div", { share }));
export const section = (title, ...content) => h("section", h("h2", title), content);
export const fields = (pairs) => h("dl", pairs.map(([name, value]) => [h("dt", name), h("dd", value)]));
export const heading = (title, detail, ...buttons) => h("div.row", h("div.grow", h("h1", title), h("p.soft", detail)), buttons);

export function table(label, columns, rows) {
  const head = h("thead", h("tr", columns.map((column) => h("th", { scope: "col" }, column))));
  const body = h("tbody", rows.map((cells) => h("tr", cells.map((cell) => h("td", [cell])))));
  return h("div.card.scroll", { role: "group", "aria-label": label, tabindex: 0 }, h("table", head, body));
}

/** Shows a dialog, or changes the one that is open. */
export function dialog(title, content, ...buttons) {
  const element = document.getElementById("dialog");
  const close = h("button", { type: "button", onclick: () => element.close() }, buttons.some(Boolean) ? "Cancel" : "Close");
  if (!element.open) element.replaceChildren();
  update(element, h("div.stack", h("h2", { id: "dialog-title" }, title), content, h("div.row.end", close, buttons)));
  if (!element.open) element.showModal();
}
