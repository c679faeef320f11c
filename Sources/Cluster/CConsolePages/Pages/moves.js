import { action, address, ask, objectLink, session } from "./api.js";
import { count, dialog, duration, empty, figure, h, heading, meter, notice, section, size, table, tag, time } from "./dom.js";

const what = (move) => (move.reshaping ? `${move.reshaping}${move.source === move.target ? "" : `, to shard ${move.target}`}` : `shard ${move.source} → ${move.target}`);
const outcome = (state) => tag(state, state === "completed" ? "good" : "warn");
const requested = (origin) => h("p.soft", origin && `Requested by ${origin.principal} at ${time(origin.time_milliseconds)}`);

function buttons(name, isPaused, target, hasWayBack) {
  const button = (label) => action(label, `${label} ${name}?`, { action: label.toLowerCase(), ...target });
  return h("div.row", hasWayBack ? [button("Complete"), button("Reverse")] : [button(isPaused ? "Resume" : "Pause"), button("Abort")]);
}

function moveCard(move, steps, origins) {
  const reached = move.state === "routed" ? steps.length : steps.indexOf(move.state);
  const facts = [`${move.percent} %`, move.total_bytes && `${size(move.bytes)} of ${size(move.total_bytes)}`,
    move.bytes_per_second && `${size(move.bytes_per_second)}/s`, move.seconds_left && `${duration(move.seconds_left * 1000)} left`, move.reason, move.remark,
    move.state === "routed" && "cutover complete"];
  return h("article.card.stack", { "data-key": move.id },
    h("div.row", h("h3", objectLink("migration", move.id, move.table ?? "a dropped table")), h("span.soft.grow", what(move)), move.is_paused && tag("paused", "warn")),
    h("ol.steps", reached < 0 ? h("li", tag(move.state, "warn"))
      : steps.map((step, place) => h("li", { "aria-current": place === reached && "step" }, tag(step, place <= reached ? "good" : "")))),
    meter(move.percent / 100),
    h("p.soft", facts.filter(Boolean).join(" · ")),
    requested(origins[move.started_index]),
    buttons(`migration ${move.id}`, move.is_paused, { migration: move.id }, !!move.way_back));
}

function changeCard(change, origins) {
  return h("article.card.stack", { "data-key": `s${change.id}` },
    h("div.row", h("h3.grow", change.table ?? "a dropped table"), tag(change.state, change.is_paused ? "warn" : "")),
    h("pre", change.statement),
    meter(change.percent / 100),
    h("p.soft", [`${change.percent} % of ${count(change.rows, "row")}`, change.remark].filter(Boolean).join(" · ")),
    requested(origins[change.started_index]),
    buttons(`schema change ${change.id}`, change.is_paused, { change: change.id }));
}

/** One row for all migrations that one record has planned, such as those of a table's pieces or of a group. */
function endedRow(group, origins) {
  const distinct = (read) => [...new Set(group.map(read))].filter(Boolean);
  const [start, end] = [group[0].started_index, Math.max(...group.map((it) => it.changed_index))].map((index) => origins[index]);
  const tables = [...new Map(group.map((it) => [it.table ?? "a dropped table", it]))];
  return [
    h("a.number", { href: address("work", { at: group[0].started_index }), title: "Show the load at that time" },
      start ? time(start.time_milliseconds) : `record ${group[0].started_index}`),
    [tables.slice(0, 3).map(([name, it]) => h("p.number", it.statement ? name : objectLink("migration", it.id, name))),
      tables.length > 3 && h("p.soft", `and ${count(tables.length - 3, "more table")}`)],
    group[0].statement ? h("code", group[0].statement) : [distinct(what).join("; "), group.length > 1 && h("p.soft", count(group.length, "tablet"))],
    figure(start && end && duration(Math.max(0, end.time_milliseconds - start.time_milliseconds))),
    start?.principal,
    distinct((it) => it.reason).slice(0, 3).join("; ") || h("span.soft", "none given"),
    [distinct((it) => it.state).map(outcome), h("p.soft", distinct((it) => it.remark)[0])],
  ];
}

async function showPlan() {
  const title = "The rebalancer's plan";
  dialog(title, h("p.soft", "Counting reads and writes for two seconds…"));
  try {
    const { shards, moves, move_count } = await ask("plan");
    const highest = Math.max(1, ...shards.flatMap((shard) => shard.shares));
    const share = (shard, place) => [`${Math.round(shard.shares[place] * 100)} %`, meter(shard.shares[place] / highest), h("span.soft", size(shard.sizes[place]))];
    dialog(title, [
      h("p.soft", "Each percentage combines a shard's data size and load. In a balanced cluster, every shard is at 100 %."),
      table("Shares", ["Shard", "Before", "After"], shards.map((shard) => [shard.id, share(shard, 0), share(shard, 1)])),
      move_count === 0 ? empty("Nothing to move: the shards are balanced, or no move would improve the balance.")
        : table("Moves", ["Table", "Shards", "Size"], moves.map((move) => [move.table, what(move), size(move.size_bytes)])),
      move_count > moves.length && h("p.soft", `and ${count(move_count - moves.length, "more move")}`),
    ], move_count > 0 && session.mayAct && action("Rebalance", "Measure again, and start the moves?", { action: "rebalance" }));
  } catch (error) {
    dialog(title, notice("bad", error.message));
  }
}

export const moves = {
  title: "Moves",
  every: 1000,
  load: ({ at }) => ask("moves", { at }),
  show({ migrations, schema_changes, origins, open_migrations, open_schema_changes, steps, automatic }, { at }) {
    const open = [...migrations.slice(0, open_migrations).map((move) => moveCard(move, steps, origins)),
      ...schema_changes.slice(0, open_schema_changes).map((change) => changeCard(change, origins))];
    const ended = [
      ...Map.groupBy(migrations.slice(open_migrations), (move) => move.started_index).values(),
      ...schema_changes.slice(open_schema_changes).map((change) => [change]),
    ].sort(([one], [other]) => other.started_index - one.started_index);
    return [
      heading("Moves, splits and schema changes", `Automatic rebalancing is ${automatic === "needed" ? "on for large or busy tables" : automatic}.`,
        !at && h("button", { onclick: showPlan }, "Rebalancer's plan…")),
      section("In progress", open.length ? h("div.columns", open) : empty("Nothing is in progress. To move or split a table, open it on the Objects page.")),
      section("Finished", ended.length === 0 ? empty("None yet.") : table("Finished", ["Began", "Table", "Operation", "Took", "Requester", "Reason", "Outcome"],
        ended.map((group) => endedRow(group, origins)))),
    ];
  },
};
