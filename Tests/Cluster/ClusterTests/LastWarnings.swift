import Foundation

/// The newest warnings and errors in a folder of logs, by time. Each node gives only a few, so that none hides the others.
func lastWarnings(inFolder folder: String) -> String {
  let script = #"""
    cd "$0" && for log in *.log; do
      grep -aE '^[^ ]+ (warning|error) ' "$log" | tail -n 4 | sed "s/ / ${log%.log} /"
    done | sort | tail -n 20 | cut -c 12-250
    """#
  let lines = (try? Program.run("/bin/sh", ["-c", script, folder]).output) ?? ""
  return lines.isEmpty ? "The nodes logged no warnings." : "The nodes' last warnings at \(Date()):\n\(lines)"
}
