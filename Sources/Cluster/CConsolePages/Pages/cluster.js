import { action, address, ask, objectLink, session } from "./api.js";
import { count, empty, h, heading, meter, notice, rate, section, size, tag } from "./dom.js";

/** The members of a group, each with how far it is behind the furthest. */
function nodes(members) {
  const furthest = Math.max(0, ...members.map((node) => node.commit_index ?? 0));
  return h("ul.nodes", members.map((node) => {
    const lag = furthest - (node.applied_index ?? furthest);
    return h("li", { "data-node": node.name },
      h(`span.dot.${{ up: "good", "": "" }[node.state] ?? "bad"}`),
      objectLink("node", node.id, node.name),
      node.group_role === "leader" && tag("leader", "good"),
      node.group_role === "learner" && tag("non-voting"),
      node.state !== "up" && node.state !== "" && tag(node.state, "bad"),
      node.failure && tag("failed", "bad"),
      node.drain_seconds != null && tag("draining", "warn"),
      h("span.soft.number", lag > 0 ? `${count(lag, "entry", "entries")} behind` : node.postgres_address ?? node.address));
  }));
}

/** The wrappers of a MySQL shard, each with its server. The notices above the shards have the servers' problems. */
function servers(members) {
  return h("ul.nodes", members.map((node) => {
    const { state, address, lag_seconds: lag, problem } = node.mysql;
    const color = state === "" ? "" : ["primary", "replica"].includes(state) && !problem ? "good" : "bad";
    return h("li", { "data-node": node.name },
      h(`span.dot.${color}`),
      objectLink("node", node.id, node.name),
      node.state === "up" && tag(state, state === "replica" && !problem ? undefined : color),
      node.state !== "up" && node.state !== "" && tag(node.state, "bad"),
      node.failure && tag("failed", "bad"),
      h("span.soft.number", lag > 0 ? `${address} · ${lag} s behind` : address));
  }));
}

/** Without `shard`, the group is that of the metadata log. */
function switchButton(members, shard) {
  const followers = members.filter((node) => node.mysql ? node.mysql.state === "replica" : node.group_role === "follower");
  const choice = () => h("label", "New leader", h("select", { name: "to" }, followers.map((node) => h("option", { value: node.id }, node.name))));
  const question = `Switch the leader of ${shard ? `shard ${shard}` : "the metadata log"}?`;
  const button = followers.length > 0 && action("Switch leader", question, { action: "switch-leader", shard, to: followers[0].id }, choice);
  return h("div.row.small", { hidden: !button }, button);
}

function shardCard(shard, report, largest) {
  const known = report.shards.find((other) => other.id === shard.id);
  const tablets = shard.tablets.map((tablet) =>
    h("li",
      h("div.row",
        h("span.grow", objectLink("table", tablet.table_id, tablet.table), tablet.bound && h("span.soft", ` ${tablet.bound}`)),
        tablet.is_moving && tag("moving", "warn"),
        h("span.soft.number", [tablet.per_second >= 0.1 && rate(tablet.per_second), size(tablet.size_bytes)].filter(Boolean).join(" · "))),
      tablet.size_bytes != null && meter(tablet.size_bytes / largest)));
  const members = report.nodes.filter((node) => node.shard === shard.id);
  const isMySQL = known?.kind === "MySQL";
  const more = (known?.tablets ?? 0) - tablets.length;
  return h("article.card.stack", { "data-shard": shard.id },
    h("div.row",
      h("h3.grow", `Shard ${shard.id}`),
      isMySQL && tag(`MySQL, term ${known.term}`),
      known && known.class !== (isMySQL ? "mysql" : "hot") && tag(known.class),
      shard.is_draining && tag("draining", "warn"),
      shard.size_bytes != null && h("span.soft.number", `${size(shard.size_bytes)} · ${size(shard.free_bytes)} free`)),
    isMySQL ? servers(members) : nodes(members),
    switchButton(members, shard.id),
    h("ul.tablets", tablets, tablets.length === 0 && h("li.soft", "No tables."),
      more > 0 && h("li.soft", h("a", { href: address("objects") }, `and ${count(more, "more tablet")}`))));
}

export const cluster = {
  title: "Cluster",
  every: 2000,
  load: ({ at }) => ask("cluster", { at }),
  show({ report, advice, shards, tables, moves }, { at }) {
    const largest = Math.max(1, ...shards.flatMap((shard) => shard.tablets.map((tablet) => tablet.size_bytes ?? 0)));
    const problems = [...report.outages.map((text) => notice("bad", text)), ...[...advice, ...report.warnings].map((text) => notice("warn", text))];
    const members = (role) => report.nodes.filter((node) => node.role === role);
    const group = (title, role) => h("article.card.stack", h("h3", title), nodes(members(role)), switchButton(members(role)));
    const facts = [count(report.nodes.length, "node"), count(shards.length, "shard"), count(tables, "table"), moves && `${count(moves, "operation")} in progress`];
    const health = report.outages.length ? "The cluster is partly unavailable" : problems.length ? "The cluster is degraded" : "All is well";
    const title = at ? `The cluster at record ${at}` : health;
    return [
      heading(title, facts.filter(Boolean).join(" · ") + (at ? " · leaders and the tables' sizes are not recorded for past times" : ""),
        session.head.role === "admin" && action("Add a shard", "Add a shard of three replicas?", { action: "add-shard" })),
      h("div.stack", { hidden: problems.length === 0 }, problems),
      section("Shards", shards.length ? h("div.columns", shards.map((shard) => shardCard(shard, report, largest))) : empty("No shards yet.")),
      section("Other nodes", h("div.columns", group("Metadata log", "meta"), group("Compute", "compute"), group("Managers", "manager"))),
    ];
  },
};
