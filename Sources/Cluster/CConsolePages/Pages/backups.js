import { action, ask, objectLink, session } from "./api.js";
import { duration, empty, figure, h, heading, meter, notice, section, size, table, tag, time } from "./dom.js";

// The label and the question of each subcommand.
const BACKUP_VERBS = {
  create: ["Back up", "Take a backup now?"],
  archive: ["Archive logs", "Add the logs since the last backup to its archive?"],
  list: ["List", "List the times that can be restored?"],
  verify: ["Verify", "Read all backups and verify their checksums?"],
};
const IMPORT_VERBS = {
  pause: ["Pause", "Pause the import? The source must keep its log until it resumes."],
  resume: ["Resume", "Resume the import?"],
  cut: ["Cut over", "Block writes on the source, and allow them on the cluster?"],
  abort: ["Abort", "Cancel the import, and drop what it has copied?"],
  reverse: ["Reverse", "Switch writes back to the source?"],
  finish: ["Finish", "Stop replicating to the source? You cannot switch back afterwards."],
};
const isAdmin = () => session.head.role === "admin";

function backupState({ backups, now_milliseconds, archive_age_seconds, can_back_up, last_command: last }) {
  const ago = (milliseconds) => (milliseconds < 60_000 ? "less than a minute ago" : `${duration(milliseconds)} ago`);
  const buttons = isAdmin() && can_back_up && Object.entries(BACKUP_VERBS).map(([verb, texts]) => action(...texts, { action: "backup", verb }));
  const title = backups?.length ? `Last backup: ${ago(now_milliseconds - backups[0].time_milliseconds)}` : "No backup is known";
  return h("div.card.stack",
    h("div.row",
      h("div.grow", h("h3", title), h("p.soft", archive_age_seconds == null ? "No node reports archived logs." : `Logs were archived ${ago(archive_age_seconds * 1000)}.`)),
      buttons),
    !can_back_up && h("p.soft", "To take backups from here, put ", h("code", 'folder = "/your/backups"'), " into ", h("code", "backup.toml"),
      " in the cluster's directory, or start the console with ", h("code", "--backup-config"), "."),
    last && h("p", last.is_running ? tag("running", "warn") : last.has_failed ? tag("failed", "bad") : tag("done", "good"), " ", h("code", last.command)),
    last?.output && h("pre", last.output));
}

function backupTable({ backups }, at) {
  if (!backups) return notice("warn", "The metadata log, which lists the backups, does not answer.");
  if (backups.length === 0) return at && empty("No backups are recorded.");
  return table("Backups", ["Completed", "Requester", "Details"], backups.map((it) => [figure(time(it.time_milliseconds)), it.principal, it.text]));
}

function importCard({ state: one, verbs }) {
  return h("article.card.stack", { "data-key": one.name },
    h("div.row", h("h3", objectLink("import", one.name, one.name)), h("span.soft.grow", h("code", one.source), ` into ${one.database}`),
      tag(one.state, one.has_ended ? "" : "good"), one.is_paused && tag("paused", "warn")),
    !one.has_ended && meter(one.percent / 100),
    one.summary && h("p.soft", one.summary),
    one.problem && notice("bad", one.problem),
    verbs.length > 0 && h("div.row", verbs.map((verb) => action(...IMPORT_VERBS[verb], { action: "import", verb, import: one.name }))));
}

const slotRow = ({ name, database, pid, invalidation, lag_bytes }) => [
  objectLink("slot", name, name), database,
  invalidation ? [tag("lost", "bad"), h("p.soft", invalidation)] : pid == null ? tag("inactive", "warn") : tag(`read by process ${pid}`, "good"),
  figure(size(lag_bytes)),
  isAdmin() && pid == null && h("div.small", action("Drop", `Drop slot ${name}? Its subscriber cannot continue afterwards.`, { action: "drop-slot", slot: name }))];

export const backups = {
  title: "Backups & streams",
  every: 2500,
  load: ({ at }) => ask("backups", { at }),
  show: (page, { at }) => [
    heading("Backups, imports and replication slots", at ? `At record ${at}` : "Data that enters and leaves the cluster."),
    section("Backups", !at && backupState(page), backupTable(page, at)),
    section("Imports", page.imports.length ? h("div.columns", page.imports.map(importCard)) : empty("No imports. To begin one: kunlog import check URL")),
    section("Replication slots",
      page.slots.length ? table("Slots", ["Slot", "Database", "State", "Log kept for it", "Action"], page.slots.map(slotRow)) : empty("No slots.")),
  ],
};
