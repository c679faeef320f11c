import Foundation

/// Sends SIGSTOP and waits for its effect. One thread receives the signal, and the others run on until that thread is scheduled.
func suspend(_ pid: Int32) throws {
  kill(pid, SIGSTOP)
  try waitUntil("all threads of process \(pid) stop") {
    try Program.run("/bin/ps", ["-L", "-o", "state=", "--pid", "\(pid)"]).output.allSatisfy { "TZ\n".contains($0) }
  }
}
