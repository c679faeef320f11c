import { address, ask, here, session } from "./api.js";
import { clock, count, duration, empty, figure, h, heading, meter, notice, rate, section, size, table, tag, time } from "./dom.js";
import { plots } from "./plot.js";

const SPANS = { 5: "5 min", 30: "30 min", 60: "1 h", 360: "6 h", 1440: "24 h" };
const decimal = (number) => number.toLocaleString("en", { maximumFractionDigits: number < 10 ? 2 : 0 });
const percent = (share) => `${(share * 100).toFixed(share < 0.1 ? 1 : 0)} %`;
const latency = (milliseconds) => (milliseconds > 10_000 ? "over 10 s" : duration(milliseconds));
const optional = (value, format) => figure(value == null ? "–" : format(value));

/** The period in the address, or else the minute around the slider's record. */
function chosen({ period }) {
  const moment = session.head.moment?.time_milliseconds;
  return period?.split("-") ?? (moment && [moment - 30_000, moment + 30_000]);
}

function plotRows(node) {
  const requests = (name, key) => [name, (loads) => (loads.node ?? loads.compute)?.[key]];
  const roles = (key, names = ["storage", "meta", "compute", "manager"]) => (node ? ["node"] : names).map((role) => [node ?? role, (loads) => loads[role]?.[key]]);
  const noun = node ? "Requests" : "Statements";
  return [[
    { title: `${noun} per second`, series: [requests("all", "rate"), requests("failed", "failed")], format: rate, least: 1 },
    { title: "Latency (upper bound)", series: [requests("median", "median"), requests("p99", "p99")], format: latency, least: 1 },
    { title: `Time spent in ${noun.toLowerCase()}`, series: [requests("per second", "busy")], format: (seconds) => duration(seconds * 1000), least: 0.1 },
  ], [
    { title: "Processor (of one core)", series: roles("cores"), format: percent, least: 0.1 },
    { title: "Memory", series: roles("memory"), format: size, least: 1e6 },
    { title: "Disk space used", series: roles("disk", ["storage", "meta"]), format: size, least: 1e6 },
    { title: "Disk flush (mean)", series: roles("flush", ["storage", "meta"]), format: duration, least: 1 },
  ]];
}

function ranking({ statements, statement_milliseconds, ranks_period }) {
  if (!statements) return empty("Statements can contain data, so only admins see them.");
  const rows = statements.map((it) => [
    h("details", { "data-key": [it.user, it.database, it.query].join(" ") },
      h("summary", h("code", it.query)),
      h("div.stack", h("p.soft", `${it.user} in ${it.database} · ${count(it.rows, "row")}`),
        it.plan ? h("pre", it.plan) : h("p.soft", "No plan was kept: the statement has none, is very long, or has taken little time."))),
    [figure([duration(it.milliseconds), h("span.soft", ` · ${percent(it.milliseconds / (statement_milliseconds || 1))}`)]), meter(it.milliseconds / statement_milliseconds)],
    [it.calls ? figure(decimal(it.calls)) : tag("ended later", "warn"), it.failures > 0 && h("p", tag(`${decimal(it.failures)} failed`, "bad"))],
    figure(it.calls ? duration(it.milliseconds / it.calls) : "–"),
    figure(it.calls ? [decimal(it.requests), it.requests > 0 && h("span.soft", ` · ${decimal(it.requests / it.calls)} per call`)] : "–")]);
  return [
    !ranks_period && notice("warn", "These totals cover all time since the compute nodes started. To rank a period, start the console with an admin's certificate or token."),
    rows.length ? h("div.ranking", table("Statements", ["Statement and plan", "Total time", "Calls", "Mean", "Requests to shards"], rows))
      : empty("No statement was recorded in this period.")];
}

function nodeTable({ nodes }) {
  if (nodes.length === 0) return empty("Nothing was recorded in this period.");
  const rows = nodes.toSorted((one, other) => (other.load?.cores ?? 0) - (one.load?.cores ?? 0)).map(({ name, load = {}, has_gaps }) => [
    figure([h("a", { href: here({ node: name }), onclick: () => scrollTo(0, 0) }, name), " ", has_gaps && tag("gaps", "bad")]),
    optional(load.cores, percent), optional(load.rate, rate), optional(load.p99, latency), optional(load.memory, size),
    optional(load.disk, size), optional(load.free, size), optional(load.flush, duration)]);
  return table("Nodes", ["Node", "Processor", "Requests", "p99", "Memory", "Disk used", "Disk free", "Disk flush"], rows);
}

function markTable({ marks, mark_count }) {
  if (marks.length === 0) return empty("No event was recorded in this period.");
  const rows = marks.map(({ time, text, record }) => [
    figure(h("a", { href: here({ period: `${time - 30_000}-${time + 30_000}`, at: record }) }, clock(time))), text,
    record && figure(h("a", { href: address("events", { to: record, at: null }) }, record))]);
  return [table("Events", ["Time", "Event", "Record"], rows), mark_count > rows.length && h("p.soft", `and ${count(mark_count - rows.length, "more event")}`)];
}

export const work = {
  title: "Work",
  every: 9000,
  load(parameters) {
    const [from, to] = chosen(parameters) ?? [];
    return ask("work", { from, to, minutes: parameters.minutes, node: parameters.node });
  },
  show(page, parameters) {
    const [{ node, minutes = "30" }, [from, to], isChosen] = [parameters, page.period, !!chosen(parameters)];
    const spans = Object.entries(SPANS).map(([value, label]) =>
      h(`a.tag.${value === minutes ? "good" : ""}`, { href: here({ minutes: value }), "aria-current": value === minutes && "true" }, label));
    return [
      heading(`Work of ${node ?? "the cluster"}`, [`Until ${time(page.window[1])}. `, node && h("a", { href: here({ node: null }) }, "Show all nodes")],
        h("nav.kinds.row", { "aria-label": "Length of the plots" }, spans)),
      page.points.length ? plots(page, isChosen && page.period, plotRows(node))
        : empty("Nothing was recorded for this time. The console measures every 10 seconds while it runs, and keeps one day."),
      h("section",
        h("div.row", h("h2.grow", `Statements of the cluster by total time${page.ranks_period ? `, ${clock(from)} to ${clock(to)}` : ""}`),
          isChosen && h("a.button", { href: here({ period: null, at: null }) }, "Clear the period")),
        ranking(page)),
      section("Events in this period", markTable(page)),
      section("Nodes in this period, busiest first", nodeTable(page)),
    ];
  },
};
