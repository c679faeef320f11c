import { ask } from "./api.js";
import { count, duration, empty, h, heading, notice, section, table, tag } from "./dom.js";

function sessionTable({ sessions, session_count }) {
  if (sessions.length === 0) return empty("No client is connected.");
  const rows = sessions.map((it) => [
    h("span.number", it.pid), [it.user, h("p.soft", it.application)],
    it.waits_for.length ? tag(`waits for ${it.waits_for.join(", ")}`, "warn") : tag(it.state, it.state === "active" ? "good" : ""),
    h("span.number", duration(it.milliseconds)), h("code", it.statement)]);
  return [table("Sessions", ["Process", "User", "State", "Duration", "Statement"], rows),
    session_count > rows.length && h("p.soft", `and ${count(session_count - rows.length, "more session")}`)];
}

export const sessions = {
  title: "Sessions",
  every: 2500,
  load: ({ at }) => (at ? null : ask("sessions")),
  show(page, { at }) {
    if (at) return [heading("Sessions", `At record ${at}`), notice("warn", "Sessions are not recorded for past times. The Work page has their statements.")];
    const transactions = page.transactions.map((it) => [h("code", it.gtid ?? it.transaction), tag(it.state, "warn"), duration(it.age_milliseconds),
      it.shards.join(", "), h("code", it.waits_for.join(", "))]);
    return [
      heading("Sessions", "What clients are doing now. Idle sessions come last."),
      h("div", { hidden: page.silent.length === 0 }, notice("warn", `No answer from ${page.silent.join(", ")}.`)),
      page.sessions ? sessionTable(page) : empty("Statements can contain data, so only admins see them."),
      section("Waiting and in-doubt transactions",
        transactions.length ? table("Transactions", ["Transaction", "State", "Age", "Shards", "Waits for"], transactions) : empty("None.")),
    ];
  },
};
