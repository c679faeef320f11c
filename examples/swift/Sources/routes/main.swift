import Foundation
import KunlogClient

func say(_ line: String) { FileHandle.standardOutput.write(Data((line + "\n").utf8)) }

/// Prints each change of a route. After a restart it goes on where it was.
func watch(_ log: LogClient, positionFile: String) async throws {
  let position = try await log.position(in: positionFile)
  var start = await position.index
  if start == nil {
    let image = await log.image
    for route in image.routes { say("\(route.table), tablet \(route.tablet): on shard \(route.shard)") }
    try await position.acknowledge(image.index)
    start = image.index
  }
  for try await change in await log.changes(after: start) {
    let routes = change.routeChanges
    for (before, after) in routes {
      guard let route = after ?? before else { continue }
      let shards = [before, after].map { $0.map { "shard \($0.shard)" } ?? "nowhere" }
      say("\(change.index): \(route.table), tablet \(route.tablet): from \(shards[0]) to \(shards[1])")
    }
    if !routes.isEmpty { try await position.acknowledge(change.index) }
  }
}

/// Asks for a move, unless the table has changed or moved since it was read.
func move(_ log: LogClient, _ name: String, to shard: UInt32) async throws {
  let image = try await log.latestImage()
  guard let table = image.table(name) else { throw LogError.invalid("there is no table \(name)") }
  let moves = image.routes(of: table).filter { $0.shard != shard }.map {
    LogCommand.move($0, to: shard, reason: "example")
  }
  guard !moves.isEmpty else { return say("it is there already") }
  say("planned in record \(try await log.append(moves, expecting: [table.version]).index)")
}

let words = Array(CommandLine.arguments.dropFirst())
do {
  guard words.count == 4 && words[2] == "watch" || words.count == 5 && words[2] == "move" && UInt32(words[4]) != nil
  else {
    throw LogError.invalid("usage: routes HOST:PORT,… CERTIFICATES (watch POSITION-FILE | move TABLE SHARD)")
  }
  let log = try await LogClient.connect(
    to: words[0].split(separator: ",").map(String.init),
    as: .certificate("\(words[1])/operator.pem", key: "\(words[1])/operator.key"),
    authority: "\(words[1])/ca.pem")
  if words[2] == "watch" {
    try await watch(log, positionFile: words[3])
  } else {
    try await move(log, words[3], to: UInt32(words[4])!)
  }
} catch {
  FileHandle.standardError.write(Data("\(error)\n".utf8))
  exit(1)
}
