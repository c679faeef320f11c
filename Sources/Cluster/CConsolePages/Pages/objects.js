import { action, address, ask, field, filters, here, objectLink } from "./api.js";
import { count, empty, fields, figure, h, heading, notice, rate, section, size, table, tag } from "./dom.js";
import { records } from "./events.js";

const KINDS = { table: "tables", view: "views", index: "indexes", sequence: "sequences", function: "functions", type: "types",
  trigger: "triggers", policy: "policies", statistics: "statistics objects",
  extension: "extensions", schema: "schemas", database: "databases", role: "roles", setting: "settings",
  publication: "publications", slot: "slots", import: "imports" };
const PAGE = 50;
const reason = () => h("label", "Reason, for the log", h("input", { name: "reason", maxlength: 200 }));

export const objects = {
  title: "Objects",
  every: 10_000,
  load: (parameters) => ask("objects", parameters),
  show({ counts, total, rows }, { kind = "table", search, offset, at }) {
    const [first, hasUse] = [Number(offset ?? 0), kind === "table" && !at];
    const kinds = Object.entries(KINDS).filter(([name]) => counts[name] || name === kind).map(([name, plural]) =>
      h(`a.tag.${name === kind ? "good" : ""}`, { href: address("objects", { kind: name }), "aria-current": name === kind && "true" },
        count(counts[name], name, plural)));
    const columns = ["Name", ...(kind === "table" ? ["Shards"] : []), ...(hasUse ? ["Size", "Reads and writes"] : []), kind === "table" ? "Columns" : "Details"];
    const cells = (row) => [objectLink(kind, row.id, row.name), ...(kind === "table" ? [row.shards.join(", ")] : []),
      ...(hasUse ? [figure(size(row.size_bytes)), figure(rate(row.per_second))] : []), h("span.soft", row.detail)];
    return [
      heading("Objects", "Newest first. To find a dropped object, drag the time slider back or search the Events page."),
      h("nav.kinds.row", { "aria-label": "Kinds" }, kinds),
      filters(field("Name contains", "search")),
      rows.length ? table("Objects", columns, rows.map(cells)) : empty(search ? "No matching objects." : `No ${KINDS[kind] ?? "objects"}.`),
      total > PAGE && h("div.row",
        h("span.soft.grow", `${first + 1} to ${first + rows.length} of ${total.toLocaleString("en")}`),
        first > 0 && h("a.button", { href: here({ offset: Math.max(0, first - PAGE) }) }, "Newer"),
        first + PAGE < total && h("a.button", { href: here({ offset: first + PAGE }) }, "Older")),
    ];
  },
};

function moveButton(name, parameters, from, shards) {
  const targets = shards.filter((shard) => !from.every((other) => other === shard));
  return targets.length > 0 && action("Move", `Move ${name}?`, { action: "move", to: targets[0], ...parameters }, () => [
    h("label", "To shard", h("select", { name: "to" }, targets.map((shard) => h("option", shard)))),
    reason(),
    h("label.check", h("input", { type: "checkbox", name: "keep" }), "Keep the source up to date, so that the move can be reversed")]);
}

function placement(page, id, at) {
  const rows = page.tablets.map((tablet) => [
    tablet.table_id === Number(id) ? tablet.bound ?? "all rows" : [objectLink("table", tablet.table_id, tablet.table), ` ${tablet.bound ?? ""}`],
    tablet.tablet, [tablet.shards.join(", "), " ", tablet.is_moving && tag("moving", "warn")],
    ...(at ? [] : [figure(size(tablet.size_bytes)), figure(rate(tablet.per_second))])]);
  return section("Placement", table("Placement", ["Rows", "Tablet", "Shard", ...(at ? [] : ["Size", "Reads and writes"])], rows),
    page.tablet_count > rows.length && h("p.soft", `and ${count(page.tablet_count - rows.length, "more tablet")}`));
}

function tableButtons({ name, tablets, shards }, table) {
  const pieces = () => h("label", "Pieces", h("select", { name: "into" }, [2, 4, 8, 16, 32, 64].map((number) => h("option", number))));
  const isOwn = tablets.every((tablet) => tablet.table_id === Number(table));
  return [
    moveButton(name, { table }, tablets.flatMap((tablet) => tablet.shards), shards),
    isOwn && tablets.length === 1 && action("Split", `Split ${name} and its related tables, and spread the pieces over the shards?`, { action: "split", table, into: 2 }, () => [pieces(), reason()]),
    isOwn && tablets.length > 1 && action("Merge", `Merge the pieces of ${name}?`, { action: "merge", table }, reason)];
}

function fate({ fields, created_at, dropped_at, history }, at) {
  if (dropped_at) {
    const by = history.find((record) => record.record === dropped_at)?.principal;
    const text = `${fields ? "Dropped later," : "Dropped"} in record ${dropped_at}${by ? ` by ${by}` : ""}. `;
    return notice("warn", text, !fields && h("a", { href: here({ at: dropped_at - 1 }) }, "See it as it was before"));
  }
  if (fields) return false;
  return created_at > Number(at) ? notice("warn", "Not created yet. ", h("a", { href: here({ at: created_at }) }, `Go to record ${created_at}`))
    : notice("warn", "The object does not exist at the selected time.");
}

export const object = {
  every: 10_000,
  load: (parameters) => ask("object", parameters),
  show(page, { kind = "table", id, at }) {
    const isPrivilege = ({ name }) => /^(owner$|privileges of |member of )/.test(name);
    const list = (test) => (page.fields ?? []).filter(test).map(({ name, value }) => [name, value]);
    const [privileges, others] = [list(isPrivilege), list((field) => !isPrivilege(field))];
    return [
      heading(page.name, `${kind} ${id}`, page.tablets.length > 0 && tableButtons(page, id)),
      fate(page, at),
      page.fields && section("Definition", page.definition ? h("pre", page.definition.trim()) : h("div.card", fields(others))),
      page.tablets.length > 0 && placement(page, id, at),
      privileges.length > 0 && section("Privileges", h("div.card", fields(privileges))),
      section("History", page.history_problem ? notice("warn", page.history_problem) : records(page.history, at),
        page.has_more && h("p", h("a", { href: address("events", { object: `${kind} ${id}`, to: page.history.at(-1).record - 1 }) }, "Older events"))),
    ];
  },
};
