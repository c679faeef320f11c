import { address, ask, field, filters, here, objectLink, route } from "./api.js";
import { count, empty, fields, h, heading, notice, section, tag, time } from "./dom.js";
import { checkProof } from "./proof.js";

const tone = (kind) => (/Dropped|Failed|Removed/.test(kind) ? "bad" : /Created|Routed/.test(kind) ? "good" : "");
const recordLink = (to) => h("a", { href: address("events", { to, at: null }) }, `record ${to}`);

function eventLine({ kind, text, object_kind, object_id, object_name }) {
  const ofMigration = /^(Migration|TabletRouted)/.test(kind);
  const link = { href: address("object", { kind: object_kind, id: object_id }), title: object_name };
  return h("p.event", object_kind ? h(`a.tag.${tone(kind)}`, link, kind) : tag(kind, tone(kind)), ofMigration ? text.replace(/^\d+/, "migration $&:").replace(/:$|(?<=:):/, "") : text);
}

/** Puts the later records of a move into `steps` of the record that has planned it, if that one is in the list. */
function folded(all) {
  const [rows, plans] = [[], new Map()];
  for (const record of all.toReversed()) {
    const isPlan = record.events.some((event) => event.kind === "MigrationPlanned");
    const plan = !isPlan && !record.statement && plans.get(record.migrations[0]);
    if (plan) plan.steps.push(record);
    else rows.unshift({ ...record, steps: [] });
    if (isPlan) for (const id of record.migrations) plans.set(id, rows[0]);
  }
  return rows;
}

const steps = (all) => h("details",
  h("summary.soft", `${count(all.length, "later step")}, the last at ${time(all.at(-1).time_milliseconds)}: ${all.at(-1).events[0]?.kind}`),
  records(all, route().parameters.at));

/** Records after the moment `at` are marked. */
export function records(all, at) {
  if (all.length === 0) return empty("No records.");
  return h("ol.card.records", folded(all).map((record) =>
    h(`li.${record.record > Number(at) ? "later" : ""}`, { "data-key": record.record },
      h("div",
        h("p", h("a.number", { href: here({ at: record.record }), title: "Show the cluster as it was then" }, h("strong", `Record ${record.record}`)),
          h("span.soft", " · ", h("button.link", { onclick: () => checkProof(record), "aria-label": `Check proof of record ${record.record}` }, "Check proof"))),
        h("p.soft.number", time(record.time_milliseconds), record.record > Number(at) && ", later"),
        h("p.soft.event", `by ${record.principal}`)),
      h("div.stack",
        record.statement && h("pre", record.statement),
        record.events.map(eventLine),
        record.steps.length > 0 && steps(record.steps),
        record.more_events > 0 && h("p.soft", `and ${count(record.more_events, "more event")}`),
        record.cause && h("p.soft", "Caused by ", recordLink(record.cause)),
        record.notes.map((note) => h("p.soft", "See the note in ", recordLink(note)))))));
}

export const events = {
  title: "Events",
  // Notes and routine records are no changes.
  every: 3000,
  showsOnlyLog: true,
  load: (parameters) => ask("events", parameters),
  show: (page, { routine, to }) => [
    heading("Events", "The metadata log, newest record first."),
    filters(
      field("Kind or family", "kind", "TableDropped"), field("Author", "principal", "abc*"), field("Object", "object", "table orders"),
      field("Since", "since", "2h"), field("Until", "until", "2026-12-24 18:00"),
      h("label.check", h("input", { type: "checkbox", name: "routine", checked: !!routine }), "Include commits, sequence reservations and progress reports")),
    page.problem ? notice("warn", page.problem) : records(page.records),
    h("div.row.end",
      to && h("a.button", { href: here({ to: null }) }, "Newest"),
      page.has_more && h("a.button", { href: here({ to: page.records.at(-1).record - 1 }) }, "Older")),
  ],
};

function differenceCard(object, label, tone, pairs) {
  return h("article.card.stack", h("div.row", tag(`${label} ${object.kind}`, tone), h("h3", objectLink(object.kind, object.id, object.name))), fields(pairs));
}

const change = (before, after) => [before && h("del", before), before && after && " → ", after && h("ins", after)];

export const compare = {
  title: "Compare",
  async load({ from, at }) {
    if (from) return ask("difference", { from, at });
    // By default, what the moment's last change has done.
    const { moment, last_change } = await ask("head", { at });
    const last = moment ? (await ask("head", { step: moment.step })).moment.record : last_change;
    return ask("difference", { from: Math.max(0, (last ?? 1) - 1), at });
  },
  show({ difference: { from, to, added, removed, changed }, left_out }) {
    const whole = ({ fields }) => fields.filter(({ name, value }) => value && name !== "name" && name !== "last reserved").map(({ name, value }) => [name, value]);
    const cards = [
      ...removed.map((object) => differenceCard(object, "dropped", "bad", whole(object))),
      ...added.map((object) => differenceCard(object, "new", "good", whole(object))),
      ...changed.map((object) => differenceCard(object, "changed", "warn", object.fields.map((it) => [it.name, change(it.before, it.after)])))];
    return [
      heading("Compare two points in time", "The slider selects the second point in time."),
      filters(field("From record", "from", from), field("To record", "at", "now")),
      section(`From record ${from} to record ${to}`,
        cards.length === 0 ? empty("No differences.") : h("div.columns.fill", cards),
        left_out > 0 && notice("warn", `${count(left_out, "further difference")}: see `, h("code", `kunlog log diff ${from} ${to}`))),
    ];
  },
};
