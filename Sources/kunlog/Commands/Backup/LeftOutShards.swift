import ArgumentParser
import CommandSupport
import Metadata

/// The operator's consent to a backup or a restore without the shards that `kunlog backup` cannot copy.
struct LeftOutOption: ParsableArguments {
  @Flag(
    name: .long,
    help: """
      Leave out the rows of MySQL shards, which this command cannot handle. Without this flag, it fails if there are \
      such shards. Back them up with MySQL's own tools.
      """)
  var withoutMysqlShards = false

  /// The shards that a backup of these metadata leaves out. Throws if there are any, unless the flag is given.
  func shards(of image: Image) throws -> LeftOutShards {
    let shards = LeftOutShards(image)
    guard shards.isEmpty || withoutMysqlShards else {
      throw CommandFailure(
        description: "A backup cannot hold the rows of \(shards), which need MySQL's own tools. "
          + "To go on without them, add --without-mysql-shards.")
    }
    return shards
  }
}

/// The MySQL shards whose rows a backup lacks.
struct LeftOutShards: CustomStringConvertible {
  /// Ascending.
  let numbers: [UInt32]

  init(_ numbers: some Sequence<UInt32>) { self.numbers = Set(numbers).sorted() }

  init(_ image: Image) { self.init(image.shards(without: \.isBackedUp).map(\.rawValue)) }

  var isEmpty: Bool { numbers.isEmpty }

  var description: String {
    "MySQL shard\(numbers.count == 1 ? "" : "s") " + numbers.map(String.init).joined(separator: ", ")
  }

  /// The end of a line about a backup.
  var remark: String { isEmpty ? "" : "; without the rows of \(self)" }
}
