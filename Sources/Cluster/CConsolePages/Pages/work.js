import { ask } from "./api.js";
import { count, duration, empty, h, heading, notice, rate, section, table, tag, time } from "./dom.js";
import { records } from "./events.js";

/** Two series over time, from 0 to a round number. A line breaks where nothing was measured. */
function plot(title, samples, series, format) {
  const [end, last] = [samples.at(-1).time_milliseconds, samples.at(-1)];
  const span = Math.max(30_000, end - samples[0].time_milliseconds);
  const highest = Math.max(1, ...series.flatMap(([key]) => samples.map((sample) => sample[key] ?? 0)));
  const top = [1, 2, 5, 10].map((factor) => factor * 10 ** Math.floor(Math.log10(highest))).find((bound) => bound >= highest);
  const line = (key) => samples.map((sample, place) => {
    const before = samples[place - 1];
    const isJoined = before?.[key] != null && sample.time_milliseconds - before.time_milliseconds < 10_000;
    return sample[key] == null ? "" : `${isJoined ? "L" : "M"}${100 - (100 * (end - sample.time_milliseconds)) / span} ${100 - (100 * sample[key]) / top}h0`;
  }).join("");
  const latest = series.map(([key, name], place) => [place > 0 && " ", tag(name, place ? "warn" : "good"), " ",
    h("span.figure.number", last[key] == null ? "–" : format(last[key]))]);
  return h("figure.card.stack",
    h("figcaption", h("h3", title), h("p.row", latest)),
    h("p.soft", format(top)),
    h("svg.plot", { viewBox: "0 0 100 100", preserveAspectRatio: "none", role: "img", "aria-label": `${title} during ${duration(span)}` },
      h("path.grid", { d: "M0 0H100M0 50H100M0 100H100" }), series.map(([key], place) => h(`path.${place ? "second" : ""}`, { d: line(key) }))),
    h("p.row.spread.soft", h("span", `${duration(span)} ago`), h("span", "now")));
}

function sessions({ sessions, session_count }) {
  if (sessions.length === 0) return empty("No client is connected.");
  const rows = sessions.map((it) => [
    h("span.number", it.pid), [it.user, h("p.soft", it.application)],
    it.waits_for.length ? tag(`waits for ${it.waits_for.join(", ")}`, "warn") : tag(it.state, it.state === "active" ? "good" : ""),
    h("span.number", duration(it.milliseconds)), h("code", it.statement)]);
  return [table("Sessions", ["Process", "User", "State", "Duration", "Statement"], rows),
    session_count > rows.length && h("p.soft", `and ${count(session_count - rows.length, "more session")}`)];
}

function slowStatement({ statement, milliseconds, user, time_milliseconds, plan }) {
  return h("details.card", { "data-key": time_milliseconds },
    h("summary", tag(duration(milliseconds), "warn"), " ", h("code", statement)),
    h("div.stack", h("p.soft", `${user} · ${time(time_milliseconds)}`), h("pre", plan || "No plan is available: the statement has no plan, or the catalog changed while it ran.")));
}

export const work = {
  title: "Work",
  every: 2500,
  load: ({ at }) => ask("work", { at }),
  show(page, { at }) {
    const backups = section("Backups", page.backups.length ? records(page.backups) : empty("No backups are recorded. To take a backup: kunlog backup create"));
    if (at) return [heading("Work", `At record ${at}`), notice("warn", "Throughput, sessions and statements are not recorded for past times."), backups];
    const forAdmins = empty("Statements can contain data, so only admins see them.");
    const transactions = page.transactions.map((it) => [h("code", it.gtid ?? it.transaction), tag(it.state, "warn"), duration(it.age_milliseconds),
      it.shards.join(", "), h("code", it.waits_for.join(", "))]);
    return [
      heading("Work", "Rates are measured while a console is open."),
      h("div", { hidden: page.silent.length === 0 }, notice("warn", `No answer from ${page.silent.join(", ")}.`)),
      section("Statements", page.samples.length === 0 ? empty("Measuring…") : h("div.columns",
        plot("Rate", page.samples, [["per_second", "all"], ["failed_per_second", "failed"]], rate),
        plot("Latency (upper bound)", page.samples, [["median_milliseconds", "median"], ["p99_milliseconds", "p99"]], duration))),
      section("Slow statements", page.slow?.length === 0 ? empty("No recent statement took 100 ms or more.") : page.slow?.map(slowStatement) ?? forAdmins.cloneNode(true)),
      section("Sessions", page.sessions ? sessions(page) : forAdmins),
      section("Waiting and in-doubt transactions",
        transactions.length ? table("Transactions", ["Transaction", "State", "Age", "Shards", "Waits for"], transactions) : empty("None.")),
      backups,
    ];
  },
};
