// swift-tools-version: 6.2
// The targets and the arrows between them are the architecture: `tools/lint` checks the walls,
// `tools/diagram` draws them into ARCHITECTURE.md.
import PackageDescription

/// Swift 6 language mode for all; a warning is an error.
let strict: [SwiftSetting] = [.treatAllWarnings(as: .error)]

/// Whether this is the quick build of tools/build: only SQLTypes is optimized, and all checks at run time are on.
/// It uses SwiftPM's release configuration, which compiles each target as a whole and leaves the dependencies optimized.
let isQuick = Context.environment["KUNLOG_QUICK"] != nil

/// The optimized build does not check at run time that accesses do not overlap and that closures run on their actor.
let unchecked = inRelease("-enforce-exclusivity=unchecked", "-disable-dynamic-actor-isolation")

/// A target's interface stays the same when a function's body changes, so its users need no new build. No speed is lost:
/// `package` functions are never inlined into other targets.
let steadyInterface = inRelease("-disable-cmo")

/// Lets the linker put the functions that run most often side by side; see `linking`.
let movableFunctions = inRelease("-Xfrontend", "-function-sections")

/// For what runs seldom. It builds four times as fast as optimized code.
let unoptimized = inRelease("-Onone")

/// For a large target in the quick build: only the files that a change concerns are compiled again.
let incremental = inRelease(
  "-no-whole-module-optimization", "-incremental", "-enable-batch-mode", "-driver-batch-count", "2"
)

/// After a change of this target's interface, an incremental one compiles all its files, not only those that seem to use it.
let wholeInterface = inRelease("-Xfrontend", "-disable-incremental-imports")

/// For what is not on the path of each row or each prepared statement. It builds in little more than half the time, because it also
/// skips the optimizer's slowest passes. A compiler that does not know a pass ignores its name.
let optimizedForSize =
  inRelease("-Osize")
  + skipping(
    "arc-sequence-opts", "bcopts", "cowarray-opt", "dead-store-elimination", "destroy-hoisting",
    "early-redundant-load-elimination", "late-release-hoisting", "loop-invariant-code-motion",
    "redundant-load-elimination",
    "release-hoisting", "retain-sinking")

/// The same without its own copies of generic functions, for what spends its time in libraries.
let unspecialized = optimizedForSize + skipping("generic-specializer")

func skipping(_ passes: String...) -> [SwiftSetting] {
  inRelease("-Xllvm", "-sil-disable-pass=" + passes.joined(separator: ","))
}

func inRelease(_ flags: String...) -> [SwiftSetting] { [.unsafeFlags(flags, .when(configuration: .release))] }

/// The targets that count the lines that run, for tools/coverage.
let covered = Context.environment["KUNLOG_COVERED"]?.split(separator: ",").map(String.init) ?? []

/// LLVM's linker needs a tenth of the default one's time. Packed relative relocations and no table of all symbols save
/// each process 4 MB of memory. `tools/bench order` writes the list of functions (docs/design/platform.md).
let linking: [LinkerSetting] = [
  .unsafeFlags([
    "-use-ld=lld", "-Xlinker", "--no-export-dynamic", "-Xlinker", "-z", "-Xlinker", "pack-relative-relocs",
    "-Xlinker", "--symbol-ordering-file=\(Context.packageDirectory)/tools/hot-functions.txt", "-Xlinker",
    "--no-warn-symbol-ordering",
  ])
]

/// Swift's libraries inside the executable: each process then keeps 7 MB less in memory and starts sooner. Only that target
/// is compiled for it, so that the tests, which cannot be linked in this way, can share all others.
let staticLibraries = "-static-stdlib"

/// PostgreSQL's grammar, which tools/grammar builds. The system may have another version under the same name.
let grammar = LinkerSetting.unsafeFlags(["-Xlinker", "\(Context.packageDirectory)/.build/grammar/libpg_query.a"])

/// The system's ICU comes last, not by its module map. If Foundation's private copy has the same version, as on Debian 13, the linker
/// would otherwise look for that copy's classes in the system's.
let systemICU = LinkerSetting.unsafeFlags(["-Xlinker", "-licui18n", "-Xlinker", "-licuuc"])

/// A target of this package. `settings` are for the optimized build, and `quick` for the other.
func target(
  _ name: String, _ dependencies: [Target.Dependency] = [], _ settings: [SwiftSetting] = [],
  quick: [SwiftSetting] = unoptimized, linking: [LinkerSetting] = []
) -> Target {
  let isCovered = covered.contains(name)
  return .target(
    name: name, dependencies: dependencies,
    swiftSettings: strict + steadyInterface
      + (isQuick ? quick + wholeInterface : unchecked + movableFunctions + settings)
      + (isCovered ? inRelease("-profile-generate", "-profile-coverage-mapping") : []),
    linkerSettings: linking + (isCovered ? [.unsafeFlags(["-profile-generate"])] : []))
}

/// The tests of a target.
func tests(
  _ name: String, _ dependencies: [Target.Dependency] = [], exclude: [String] = [], resources: [Resource] = []
) -> Target {
  .testTarget(
    name: name, dependencies: dependencies, exclude: exclude, resources: resources,
    // No target imports tests, so a separate run of the compiler for their interface would gain nothing.
    swiftSettings: strict + unoptimized + inRelease("-no-emit-module-separately-wmo"),
    linkerSettings: [.unsafeFlags(["-use-ld=lld"])])
}

/// An area of the architecture: a folder below Sources/ and Tests/ with these targets in it.
func area(_ name: String, _ targets: [Target]) -> [Target] {
  for target in targets { target.path = "\(target.type == .test ? "Tests" : "Sources")/\(name)/\(target.name)" }
  return targets
}

/// What several test targets use.
func support(_ target: Target) -> Target {
  target.path = "Tests/Support/\(target.name)"
  return target
}

let protobuf: Target.Dependency = .product(name: "SwiftProtobuf", package: "swift-protobuf")
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let hashTrees: Target.Dependency = .product(name: "HashTreeCollections", package: "swift-collections")

/// For `kunlog --version`. The scripts in tools/ name it, because SwiftPM does not read this file again after a commit.
let commit =
  Context.environment["KUNLOG_COMMIT"] ?? Context.gitInformation.map { String($0.currentCommit.prefix(7)) } ?? "unknown"

let package = Package(
  name: "kunlog",
  products: [
    .executable(name: "kunlog", targets: ["kunlog"]), .library(name: "KunlogClient", targets: ["KunlogClient"]),
  ],
  dependencies: [
    // Its default traits are not needed, and SwiftPM passes them in a random order, which makes it build the library again.
    .package(url: "https://github.com/apple/swift-protobuf", .upToNextMinor(from: "1.39.0"), traits: []),
    .package(url: "https://github.com/apple/swift-argument-parser", .upToNextMinor(from: "1.8.2")),
    .package(url: "https://github.com/apple/swift-log", .upToNextMinor(from: "1.16.2")),
    .package(url: "https://github.com/apple/swift-collections", .upToNextMinor(from: "1.6.0")),
    .package(url: "https://github.com/LebJe/TOMLKit", .upToNextMinor(from: "0.6.0")),
  ],
  targets: [
    area(
      "Platform",
      [
        target("BinaryCoding"),
        target("WireFormat"),
        target("EventLoop", ["CLibUV", "COpenSSL", logging]),
        target(
          "RPC", ["BinaryCoding", "EventLoop", "CNGHTTP2", "Metrics", "ProtocolGRPC", "WireFormat", protobuf, logging]),
        target("ProtocolGRPC", [protobuf], unoptimized),
        target("Metrics"),
        target("MySQLClient", ["CMariaDB"]),
        target("Monitoring", ["EventLoop", "Metrics", logging], unoptimized),
        .systemLibrary(name: "CLibUV", pkgConfig: "libuv", providers: [.apt(["libuv1-dev"])]),
        .systemLibrary(name: "COpenSSL", pkgConfig: "openssl", providers: [.apt(["libssl-dev"])]),
        .target(name: "CBuild", cSettings: [.define("KUNLOG_COMMIT", to: "\"\(commit)\"")]),
        .systemLibrary(name: "CZstd", providers: [.apt(["libzstd-dev"])]),
        .systemLibrary(name: "CZlib", providers: [.apt(["zlib1g-dev"])]),
        .systemLibrary(name: "CNGHTTP2", pkgConfig: "libnghttp2", providers: [.apt(["libnghttp2-dev"])]),
        .systemLibrary(name: "CMariaDB", pkgConfig: "libmariadb", providers: [.apt(["libmariadb-dev"])]),
        tests("EventLoopTests", ["EventLoop"]),
        tests("MetricsTests", ["Metrics"]),
        tests("MonitoringTests", ["EventLoop", "Metrics", "Monitoring", logging]),
        tests(
          "RPCTests", ["RPC", "EventLoop", "TestAddresses", "WireFormat", protobuf], exclude: ["Protos", "Python"]),
      ]),
    area(
      "Consensus",
      [
        target("Raft"),
        target("ReplicaCore", ["Raft"]),
        target("SegmentedLog", ["Raft"]),
        target("LogStore", ["Raft", "SegmentedLog", "EventLoop", "Metrics"]),
        target(
          "Replica",
          [
            "Raft", "ReplicaCore", "SegmentedLog", "LogStore", "EventLoop", "Metrics", "RPC", "ProtocolRaft",
            "WireFormat", protobuf,
            logging,
          ]),
        target("ProtocolRaft", [protobuf]),
        tests("LogStoreTests", ["EventLoop", "LogStore", "Raft", "SegmentedLog"]),
        tests("RaftTests", ["Raft"], resources: [.copy("Traces")]),
        tests("ReplicaCoreTests", ["Raft", "ReplicaCore"]),
        tests(
          "ReplicaTests",
          [
            "EventLoop", "LogStore", "ReplicaCore", "SegmentedLog", "Raft", "Replica", "RPC", "ProtocolRaft",
            "WireFormat", "TestChance",
          ]),
        tests("SegmentedLogTests", ["Raft", "SegmentedLog"]),
      ]),
    area(
      "Values",
      [
        // Its loops run for each byte of a value. Without the optimizer, a large one would stall the event loop.
        target("SQLTypes", ["BinaryCoding"], quick: optimizedForSize),
        target("MySQLValues", ["BinaryCoding", "SQLTypes"]),
        target("RareFunctions", ["SQLTypes"], optimizedForSize),
        target("RareMySQL", ["MySQLValues", "SQLTypes"], unoptimized),
        target("StreamFormats", ["SQLTypes"], optimizedForSize),
        tests("SQLTypesTests", ["SQLTypes"]),
        tests("StreamFormatsTests", ["SQLTypes", "StreamFormats", "TestChance"]),
      ]),
    area(
      "Metadata",
      [
        target("Metadata", ["BinaryCoding", "SQLTypes", hashTrees]),
        target("MetadataAudit", ["BinaryCoding", "Metadata", "SQLTypes"], unspecialized),
        target("MySQLTables", ["Metadata", "SQLTypes"]),
        target(
          "KunlogClient", ["EventLoop", "Metadata", "MetadataClient", "MetadataWire", "ProtocolMetadata", "SQLTypes"],
          unoptimized),
        target(
          "MetadataClient",
          [
            "BinaryCoding", "MetadataRPC", "Metadata", "MetadataAudit", "MetadataWire", "Metrics", "ProtocolMetadata",
            "EventLoop", "RPC", "SQLTypes", "WireFormat", logging,
          ],
          optimizedForSize),
        target("MetadataDecisions", ["BinaryCoding", "Metadata", "MySQLTables", "SQLTypes"], unoptimized),
        target(
          "MetadataLog",
          ["BinaryCoding", "Metadata", "MetadataDecisions", "MetadataWire", "ProtocolMetadata", "SQLTypes"]),
        target(
          "MetadataService",
          [
            "MetadataRPC",
            "AccessControl", "Metadata", "MetadataAudit", "MetadataClient", "MetadataLog", "MetadataWire", "Metrics",
            "ProtocolMetadata",
            "Raft",
            "Replica",
            "ReplicationGroup", "SegmentedLog", "LogStore", "EventLoop", "RPC", "SQLTypes", "WireFormat", logging,
          ], optimizedForSize),
        target(
          "MetadataWire",
          [
            "BinaryCoding", "Metadata", "MetadataAudit", "ProtocolMetadata", "SQLTypes", "WireFormat", hashTrees,
            protobuf,
          ],
          optimizedForSize),
        target("AccessControl", ["EventLoop", "Metadata", "RPC", logging]),
        target(
          "ReplicationGroup",
          [
            "MetadataRPC",
            "AccessControl", "EventLoop", "Metadata", "MetadataAudit", "MetadataClient", "MetadataWire",
            "ProtocolMetadata", "RPC", "Raft", "Replica",
            "SQLTypes", "SegmentedLog", logging,
          ], unoptimized),
        target("MetadataRPC", ["ProtocolMetadata", "RPC"], unspecialized),
        target("ProtocolMetadata", [protobuf], unspecialized),
        target("ProtocolEtcd", [protobuf], unspecialized),
        tests(
          "MetadataServiceTests",
          [
            "AccessControl", "KunlogClient", "Metadata", "MetadataAudit", "MetadataClient", "MetadataLog",
            "MetadataService", "MetadataWire", "ProtocolMetadata",
            "ReplicationGroup", "ProtocolRaft", "Raft", "Metrics", "EventLoop", "RPC", "SQLTypes", "LogStore",
            "SegmentedLog", "TestAddresses", "TestChance",
          ]),
        tests(
          "MetaFaultTests",
          [
            "AccessControl", "EventLoop", "Metadata", "MetadataClient", "ProtocolMetadata", "RPC", "SQLTypes",
            "Simulator",
          ],
          exclude: ["Network"]),
        tests(
          "MetadataTests",
          [
            "Metadata", "MetadataAudit", "MetadataDecisions", "MetadataWire", "ProtocolMetadata", "WireFormat",
            "TestChance", protobuf,
          ],
          exclude: ["Golden"]),
        tests(
          "MetadataAuditTests",
          [
            "Metadata", "MetadataAudit", "MetadataDecisions", "MetadataWire", "ProtocolMetadata", "SQLTypes",
            "TestChance",
          ]),
        tests(
          "MySQLTablesTests",
          [
            "EventLoop", "Metadata", "MySQLClient", "MySQLTables", "SQLTypes", "SQLite", "TabletSQL", "TestAddresses",
            "TestChance", "TestMySQL",
          ]),
        tests(
          "MetadataLogTests",
          ["Metadata", "MetadataDecisions", "MetadataLog", "MetadataWire", "ProtocolMetadata", "SQLTypes"]),
      ]),
    area(
      "SQL",
      [
        target("SQLTree", ["SQLTypes"], optimizedForSize),
        target("SQLParser", ["SQLTree", "SQLTypes", "CPgQuery"], optimizedForSize, linking: [grammar]),
        target("MySQLParser", ["MySQLValues", "SQLTree", "SQLTypes"], optimizedForSize),
        target("CatalogLists", [], unoptimized),
        target(
          "SQLCatalog", ["CatalogLists", "Metadata", "MySQLParser", "MySQLValues", "SQLTree", "SQLTypes", "TabletSQL"],
          optimizedForSize),
        target(
          "Plans", ["Metadata", "MySQLParser", "MySQLValues", "SQLCatalog", "SQLTree", "SQLTypes", "TabletSQL"],
          optimizedForSize),
        target(
          "QueryTree", ["Metadata", "MySQLValues", "Plans", "SQLTree", "SQLTypes", "TabletSQL"], optimizedForSize),
        target(
          "SQLAnalysis", ["Metadata", "MySQLParser", "MySQLValues", "QueryTree", "RareMySQL", "SQLTree", "SQLTypes"],
          optimizedForSize, quick: unoptimized + incremental),
        target("SQLiteWriter", ["Metadata", "SQLAnalysis", "SQLTree", "SQLTypes", "TabletSQL"], optimizedForSize),
        target(
          "SQLOptimizer", ["Metadata", "SQLTree", "SQLTypes", "SQLiteWriter", "TabletSQL"], optimizedForSize,
          quick: unoptimized + incremental),
        target(
          "SQLPlanner", ["Metadata", "MySQLParser", "MySQLValues", "SQLOptimizer", "SQLTree", "SQLTypes", "TabletSQL"],
          optimizedForSize, quick: unoptimized + incremental),
        target(
          "SystemCatalog",
          ["CatalogLists", "Metadata", "MySQLParser", "MySQLValues", "SQLPlanner", "SQLTypes"],
          optimizedForSize),
        target("TextSearch", ["SQLTypes", "CICU", "CStemmer"], optimizedForSize, linking: [systemICU]),
        target(
          "SQLite",
          [
            "MySQLValues", "RareFunctions", "RareMySQL", "SQLTypes", "TextSearch", "CCrypt", "CICU", "CPCRE2",
            "COpenSSL", "CSQLite", "CZlib",
          ]),
        target(
          "SQLRoutines", ["Metadata", "MySQLParser", "MySQLValues", "SQLParser", "SQLPlanner", "SQLTree", "SQLTypes"]),
        target("TabletSQL", ["Metadata", "SQLTypes"]),
        .systemLibrary(name: "CCrypt", providers: [.apt(["libcrypt-dev"])]),
        .systemLibrary(name: "CICU", providers: [.apt(["libicu-dev"])]),
        .systemLibrary(name: "CPCRE2", providers: [.apt(["libpcre2-dev"])]),
        .systemLibrary(name: "CStemmer", providers: [.apt(["libstemmer-dev"])]),
        .systemLibrary(name: "CPgQuery"),
        .systemLibrary(name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        tests("SQLParserTests", ["SQLParser", "SQLTree"]),
        tests(
          "SQLPlanTests",
          [
            "Metadata", "MySQLValues", "SQLParser", "SQLPlanner", "SQLTree", "SQLTypes", "SQLite", "SystemCatalog",
            hashTrees,
          ]),
        tests("SQLiteTests", ["SQLite", "SQLTypes", "TestChance"]),
      ]),
    area(
      "Storage",
      [
        target("StorageModel", ["Coordination", "Metadata", "SQLTypes"]),
        target("StorageEngine", ["Coordination", "EventLoop", "Metadata", "SQLTypes", "StorageModel"]),
        target(
          "SQLiteEngine",
          [
            "Coordination", "StorageEngine", "StorageModel", "EventLoop", "Metadata", "SQLTypes", "SQLite", "TabletSQL",
            "SegmentedLog", "CSQLite", "CZstd",
          ]),
        target(
          "StorageNode",
          [
            "BinaryCoding",
            "AccessControl", "Coordination", "StorageEngine", "EventLoop", "Metadata", "MetadataAudit",
            "MetadataClient", "Metrics",
            "ProtocolStorage", "RPC", "StorageModel", "StorageWire",
            "MetadataWire", "Raft", "Replica", "ReplicaCore", "ReplicationGroup", "SegmentedLog", "SQLTypes",
            "WireFormat",
            logging, protobuf,
          ]),
        target("MySQLBinlog", ["CZlib", "CZstd", "MySQLClient", "StreamFormats"], optimizedForSize),
        target(
          "MySQLStore",
          [
            "EventLoop", "Metadata", "MySQLBinlog", "MySQLClient", "MySQLTables", "Replica", "SQLTypes",
            "StorageEngine",
            "StorageNode", "StreamFormats", "TabletSQL", logging,
          ],
          optimizedForSize),
        target(
          "Wrapper",
          [
            "EventLoop", "Metadata", "MySQLClient", "MySQLServers", "MySQLStore", "Replica", "SQLTypes", "SQLiteEngine",
            "StorageEngine", "StorageNode", logging,
          ], unspecialized),
        target(
          "StorageWire",
          [
            "Coordination", "EventLoop", "Metadata", "ProtocolStorage", "RPC", "SQLTypes", "StorageModel", "WireFormat",
            "MetadataWire", protobuf,
          ]),
        target("ProtocolStorage", [protobuf]),
        target("MySQLFailover", ["Metadata", "StreamFormats"], unoptimized),
        target(
          "MySQLServers",
          ["EventLoop", "Metadata", "MySQLClient", "MySQLFailover", "ProtocolStorage", "StreamFormats", logging],
          unoptimized),
        tests(
          "MySQLFailoverTests",
          ["Metadata", "MySQLClient", "MySQLFailover", "MySQLServers", "StreamFormats", "TestChance"]),
        tests("SQLiteEngineTests", ["Coordination", "SQLiteEngine", "SQLite", "CSQLite", "StorageWire", "TestChance"]),
        tests(
          "StorageNodeTests",
          [
            "Execution", "RPC", "ReplicationGroup", "SQLite", "SQLiteEngine", "ShardClient", "StorageNode",
            "TestAddresses", "TestChance",
          ]),
      ]),
    area(
      "Compute",
      [
        target(
          "SessionCore",
          [
            "AdvisoryLocking", "AuditFiles", "Cancellation", "CatalogAccess", "ClusterTransactions", "Coordination",
            "EventLoop",
            "KeyConstraints", "LocalSQL", "LoopPeers", "Metadata", "MetadataClient", "MySQLValues", "NameLookup",
            "OperationsWire", "Plans", "PreparedStatements", "ProtocolOperations", "RowStreams", "SQLCatalog",
            "SQLPlanner", "SQLRoutines",
            "SQLTree", "SQLTypes", "SessionModel", "Settings", "ShardClient", "StorageModel", "SystemCatalog",
            "TransactionModel", logging,
          ]),
        target(
          "Cursors",
          [
            "CatalogAccess", "EventLoop", "Metadata", "RowStreams", "Plans", "SQLRoutines", "SQLTree", "SQLTypes",
            "SessionCore",
            "SessionModel",
          ], optimizedForSize),
        target(
          "TransactionSteps",
          [
            "Cancellation", "ClusterTransactions", "Coordination", "Cursors", "EventLoop", "Metadata", "Plans",
            "SQLRoutines", "SQLTree", "SQLTypes", "SessionCore", "SessionModel", "Settings", "ShardClient",
            "TransactionModel",
          ]),
        target(
          "PlanAdmission",
          [
            "Cursors", "EventLoop", "LoopPeers", "Metadata", "Plans", "PreparedStatements", "SQLTree", "SQLTypes",
            "SessionCore",
            "Settings", "TableLocking", "TransactionSteps",
          ]),
        target(
          "Planning",
          [
            "Cursors", "EventLoop", "KeyConstraints", "LocalSQL", "Metadata", "MySQLParser",
            "PlanAdmission", "PreparedStatements", "SQLParser", "SQLPlanner", "SQLTree", "SQLTypes", "SessionCore",
            "SessionModel", "Settings", "TransactionSteps",
          ]),
        target(
          "WriteRequests",
          [
            "Coordination", "EventLoop", "KeyConstraints", "LocalSQL", "Metadata", "MetadataDecisions", "PlanAdmission",
            "PreparedStatements", "RowStreams", "Plans", "SQLTypes", "SessionCore", "SessionModel", "ShardClient",
            "StorageModel", "TransactionSteps",
          ]),
        target(
          "Queries",
          [
            "ClusterTransactions", "Cursors", "EventLoop", "LocalSQL", "Metadata", "MySQLValues", "PlanAdmission",
            "Planning", "RowStreams", "SQLPlanner", "SQLTree", "SQLTypes", "SessionCore", "SessionModel", "ShardClient",
            "StorageModel", "SystemCatalog", "TabletSQL", "TransactionSteps", "WriteRequests",
          ]),
        target(
          "Writes",
          [
            "CatalogAccess", "ClusterTransactions", "Coordination", "EventLoop", "KeyConstraints", "Metadata",
            "PlanAdmission",
            "Planning", "PreparedStatements", "Queries", "RowStreams", "SQLAnalysis", "SQLRoutines", "SQLTypes",
            "SessionCore", "SessionModel", "ShardClient", "TableLocking", "TransactionSteps", "WriteRequests",
          ]),
        target(
          "CatalogWrites",
          [
            "EventLoop", "Metadata", "MetadataDecisions", "PlanAdmission", "Plans", "SQLTree", "SQLTypes",
            "SessionCore", "ShardClient", "TableLocking", "TransactionSteps", "WriteRequests",
          ], optimizedForSize),
        target(
          "TransactionEnd",
          [
            "Cancellation", "CatalogWrites", "Coordination", "Cursors", "EventLoop", "LoopPeers", "Metadata",
            "ProtocolOperations", "SQLPlanner", "SQLTree", "SQLTypes", "SessionCore", "ShardClient", "TransactionModel",
            "TransactionSteps", "Writes",
          ]),
        target(
          "Running",
          [
            "Cursors", "EventLoop", "Metadata", "OperationsWire", "PlanAdmission", "Planning", "PreparedStatements",
            "ProtocolOperations", "Queries", "RowStreams", "SQLAnalysis", "SQLRoutines", "SQLTree", "SQLTypes",
            "SessionCore", "SessionModel", "ShardClient", "TransactionEnd", "TransactionSteps", "WriteRequests",
            "Writes", logging,
          ]),
        target(
          "SessionCommands",
          [
            "Cursors", "EventLoop", "Metadata", "PlanAdmission", "PreparedStatements", "Queries", "RowStreams",
            "Running", "Plans", "SQLPlanner", "SQLTree", "SQLTypes", "SessionCore", "SessionModel", "Settings",
            "TableLocking",
            "TabletSQL", "TransactionSteps", "WriteRequests",
          ], optimizedForSize),
        target(
          "Execution",
          [
            "CatalogAccess", "CatalogWrites", "Coordination", "Cursors", "EventLoop", "LocalSQL", "LoopPeers",
            "Metadata", "MySQLValues", "NameLookup", "OperationsWire", "PlanAdmission", "Planning",
            "PreparedStatements", "ProtocolOperations", "ProtocolStorage", "Queries", "RPC", "RowStreams", "Running",
            "SQLPlanner", "SQLRoutines", "SQLTree", "SQLTypes", "SessionCommands", "SessionCore", "SessionModel",
            "Settings", "ShardClient", "TableLocking", "TransactionEnd", "TransactionSteps", "WriteRequests", "Writes",
            logging,
          ]),
        target(
          "Definitions",
          [
            "CatalogWrites", "Coordination", "EventLoop", "Execution", "KeyConstraints", "LocalSQL", "Metadata",
            "MetadataDecisions", "Passwords", "Planning", "PreparedStatements", "SQLParser", "SQLPlanner",
            "SQLRoutines",
            "SQLTree", "SQLTypes", "SessionCore", "SessionModel", "Settings", "StorageModel", "SystemCatalog",
            "TableLocking",
            "TabletSQL",
          ], unoptimized),
        target("AuditFiles", ["BinaryCoding", "EventLoop", "Monitoring", "SQLTypes", logging], optimizedForSize),
        target("Passwords", ["BinaryCoding", "COpenSSL", "Metadata", "MySQLWire", "PostgresWire", "SQLTypes"]),
        target(
          "ClientConnections",
          [
            "EventLoop", "Execution", "Metadata", "PreparedStatements", "SQLTypes", "SessionCore", "SessionModel",
            logging,
          ]),
        target(
          "ChangeStreams",
          [
            "Coordination", "EventLoop", "Execution", "LocalSQL", "Metadata", "MetadataClient", "MetadataWire",
            "OperationsWire", "PostgresWire", "PreparedStatements", "ProtocolStorage", "RPC", "RowStreams",
            "SQLAnalysis",
            "SQLTypes", "SessionCore", "SessionModel", "StorageEngine", "StorageModel", "StorageWire", "StreamFormats",
            "TransactionSteps",
          ], optimizedForSize),
        target(
          "PostgresSessions",
          [
            "ChangeStreams", "ClientConnections", "EventLoop", "Execution", "Passwords", "PostgresWire",
            "PreparedStatements", "Running", "SQLParser", "SQLTree", "SQLTypes", "SessionCore", "SessionModel",
            "StreamFormats",
          ]),
        target(
          "MySQLSessions",
          [
            "COpenSSL", "CZlib", "ClientConnections", "Coordination", "EventLoop", "Execution", "LocalSQL", "Metadata",
            "MySQLParser", "MySQLValues", "MySQLWire", "Passwords", "Planning", "PostgresWire", "PreparedStatements",
            "Running", "SQLPlanner", "SQLRoutines", "SQLTree", "SQLTypes", "SessionCore", "SessionModel", "Settings",
            "SystemViews", "TableLocking", logging,
          ]),
        target(
          "MySQLDefinitions",
          [
            "ClientConnections", "Definitions", "EventLoop", "Execution", "LocalSQL", "Metadata", "MySQLParser",
            "MySQLSessions", "MySQLValues", "MySQLWire", "Planning", "PreparedStatements",
            "RowStreams", "SQLParser", "SQLPlanner", "SQLTree", "SQLTypes", "SessionCore", "SessionModel",
            "SystemCatalog",
            "SystemViews", "TableLocking", "TabletSQL",
          ], unoptimized),
        target(
          "ComputeNode",
          [
            "AccessControl", "AuditFiles", "Cancellation", "CatalogAccess", "ChangeStreams", "ClientConnections",
            "ClusterTransactions", "Definitions", "EventLoop", "Execution", "LocalSQL", "Maintenance", "Metadata",
            "MetadataClient", "Metrics", "MySQLDefinitions", "MySQLSessions", "OperationsWire", "Passwords",
            "PostgresSessions", "PreparedStatements", "ProtocolOperations", "RPC", "SQLCatalog", "SQLParser",
            "SQLTypes",
            "SQLite", "SessionCore", "ShardClient", "SystemViews", "UtilityCommands", logging,
          ], unspecialized),
        target("PostgresWire", ["BinaryCoding", "SQLTypes", "SessionModel"]),
        target("MySQLWire", ["BinaryCoding", "MySQLValues", "SQLTypes", "SessionModel"]),
        target("SessionModel", ["SQLTypes"]),
        target("TableLocking", ["Coordination", "Metadata"]),
        target("TransactionModel", ["Metadata", "SQLTypes"]),
        target(
          "PreparedStatements",
          [
            "Cancellation", "EventLoop", "KeyConstraints", "Metadata", "Metrics", "OperationsWire",
            "ProtocolOperations", "SQLParser",
            "Plans", "SQLTree", "SQLTypes", "SessionModel", "ShardClient", "StorageModel",
          ]),
        target(
          "NameLookup", ["EventLoop", "Metadata", "Plans", "SQLTree", "SQLTypes", "SessionModel", "Settings"],
          optimizedForSize),
        target(
          "AdvisoryLocking",
          [
            "Cancellation", "ClusterTransactions", "Coordination", "EventLoop", "LocalSQL", "LoopPeers", "Metadata",
            "ProtocolOperations", "ProtocolStorage", "SQLTypes", "SessionModel", "Settings", "ShardClient",
            "StorageModel", "StorageWire",
          ], optimizedForSize),
        target(
          "UtilityCommands",
          [
            "EventLoop", "Execution", "Metadata", "MySQLParser", "MySQLValues", "PreparedStatements", "RowStreams",
            "SQLPlanner", "SQLTree", "SQLTypes",
            "SessionCore", "SessionModel", "Settings", "ShardClient", "StorageModel", "StorageWire", "TabletSQL",
          ], unoptimized),

        target("Cancellation", ["EventLoop", "Metadata", "SQLCatalog", "SQLTypes"]),
        target(
          "Settings", ["Metadata", "SQLOptimizer", "SQLTypes", "SQLite", "SessionModel", "TransactionModel"],
          optimizedForSize),
        target(
          "CatalogAccess",
          [
            "EventLoop", "Metadata", "MetadataAudit", "MetadataClient", "MetadataDecisions", "RPC", "SQLTypes",
            "StorageModel",
          ], optimizedForSize),
        target(
          "ShardClient",
          [
            "Cancellation", "Coordination", "EventLoop", "Metadata", "Metrics", "ProtocolStorage", "RPC", "Plans",
            "SQLTypes", "SessionModel", "StorageModel", "StorageWire", "WireFormat", "MetadataWire",
          ]),
        target(
          "ClusterTransactions",
          [
            "Cancellation", "CatalogAccess", "Coordination", "EventLoop", "Metadata", "MetadataClient", "Metrics",
            "RPC", "Plans", "SQLTypes", "SessionModel", "Settings", "ShardClient", "StorageModel", logging,
          ], optimizedForSize),
        target(
          "LoopPeers",
          [
            "Cancellation", "CatalogAccess", "Coordination", "EventLoop", "Metadata", "MetadataClient",
            "OperationsWire", "ProtocolOperations", "ProtocolStorage", "RPC", "SQLTypes", "SessionModel", "ShardClient",
            "TableLocking", logging,
          ], optimizedForSize),
        target(
          "LocalSQL",
          [
            "Cancellation", "EventLoop", "Metadata", "MySQLParser", "SQLParser", "SQLPlanner", "SQLRoutines", "SQLTree",
            "SQLTypes", "SQLite", "Settings", "StorageWire", "SystemCatalog",
          ], optimizedForSize),
        target("RowStreams", ["Cancellation", "EventLoop", "LocalSQL", "SQLTypes", "SessionModel", "ShardClient"]),
        target(
          "KeyConstraints", ["EventLoop", "Metadata", "MySQLValues", "SQLPlanner", "SQLTree", "SQLTypes"],
          optimizedForSize
        ),
        target(
          "SystemViews",
          [
            "Coordination", "EventLoop", "Execution", "Metadata", "MetadataAudit", "MetadataWire", "OperationsWire",
            "PreparedStatements", "ProtocolOperations", "Plans", "SQLParser", "SQLRoutines", "SQLTypes", "SQLite",
            "SessionCore",
            "Settings", "ShardClient", "StorageModel", "TableLocking",
          ], unspecialized),
        target(
          "Maintenance",
          [
            "Coordination", "EventLoop", "Execution", "LocalSQL", "Metadata", "OperationsWire", "Planning",
            "PreparedStatements", "ProtocolOperations", "ProtocolStorage", "RowStreams", "SQLPlanner", "SQLTree",
            "SQLTypes", "SessionCore", "SessionModel", "ShardClient", "TableLocking", "TabletSQL", "WriteRequests",
            logging,
          ], optimizedForSize),

        tests(
          "ComputeNodeTests",
          [
            "AuditFiles", "BinaryCoding", "Cancellation", "CatalogAccess", "ClientConnections", "ComputeNode",
            "Coordination",
            "Definitions", "EventLoop", "Execution", "LocalSQL", "LoopPeers", "Maintenance", "Metadata",
            "MetadataAudit",
            "MetadataClient", "Passwords", "PostgresSessions", "PostgresWire", "PreparedStatements", "ProtocolStorage",
            "Running", "SQLOptimizer", "SQLTypes", "SessionCore", "SessionModel", "ShardClient", "StorageModel",
            "StorageWire", "SystemViews", "TestChance", "TestCluster", "TransactionModel", "UtilityCommands",
            "WireFormat",
          ]),
        tests(
          "MySQLTests",
          [
            "MySQLParser", "MySQLSessions", "MySQLValues", "MySQLWire", "RareMySQL", "SQLTree", "SQLTypes",
            "SessionModel",
            "TestChance",
          ]),
        tests("PostgresWireTests", ["BinaryCoding", "PostgresWire", "SQLTypes", "SessionModel"]),
        tests("TableLockingTests", ["Metadata", "TableLocking"]),
        tests("TransactionModelTests", ["Metadata", "SQLTypes", "TestChance", "TransactionModel"]),
      ]),
    area(
      "Cluster",
      [
        target(
          "ClusterManager",
          [
            "AccessControl", "Coordination", "Metadata", "MetadataClient", "Metrics", "EventLoop", "RPC", "StorageWire",
            "ProtocolOperations", "ProtocolStorage", "Imports", "MySQLFailover", "OperationsWire", logging,
          ], unoptimized),
        target(
          "Imports",
          [
            "CLibPQ", "EventLoop", "Metadata", "MetadataClient", "Metrics", "MySQLBinlog", "MySQLClient",
            "MySQLParser", "MySQLValues", "OperationsWire", "SQLParser", "SQLTree",
            "ProtocolOperations", "RPC",
            "SQLTypes", "StreamFormats", logging,
          ], optimizedForSize),
        target(
          "Backup",
          [
            "BinaryCoding", "COpenSSL", "CZstd", "EventLoop", "Metadata", "OperationsWire", "ProtocolStorage", "RPC",
            "SQLTypes", "StorageWire", protobuf,
          ], optimizedForSize),
        target("OperationsWire", ["EventLoop", "Metadata", "ProtocolOperations", "RPC"], unoptimized),
        target("ProtocolOperations", [protobuf], unoptimized),
        .target(name: "CConsolePages", exclude: ["Pages"], cSettings: [.disableWarning("c23-extensions")]),
        .systemLibrary(name: "CLibPQ", providers: [.apt(["libpq-dev"])]),
        tests("ClusterTests", ["TestChance"], exclude: ["Clients", "Clusters", "Releases"]),
        tests("ImportsTests", ["Imports", "MySQLValues", "SQLTree"]),
        tests("BackupTests", ["Backup", "ProtocolStorage"]),
      ]),
    area(
      "Operations",
      [
        target(
          "Console",
          [
            "CConsolePages", "CommandSupport", "Coordination", "EventLoop", "Execution", "LocalSQL", "Metadata",
            "MetadataAudit", "MetadataClient", "Metrics", "Monitoring", "OperationsWire", "ProtocolOperations",
            "RPC", "Reports", "SQLTypes", "StorageWire", "SystemCatalog", arguments,
          ], unoptimized),
        target(
          "Deployment",
          [
            "AccessControl", "BinaryCoding", "ClusterManager", "CommandSupport", "ComputeNode", "Coordination",
            "EventLoop", "Metadata", "MetadataClient", "MySQLClient", "MySQLServers", "OperationsWire", "Passwords",
            "ProtocolOperations",
            "ProtocolStorage", "RPC", "Reports", "SQLTypes", "StorageWire", arguments,
          ], unoptimized),
        target(
          "Reports",
          [
            "CommandSupport", "ComputeNode", "Coordination", "EventLoop", "Metadata", "MetadataAudit", "MetadataClient",
            "Metrics", "OperationsWire", "ProtocolOperations", "ProtocolStorage", "RPC", "StorageNode", arguments,
          ], unoptimized),
        target("CommandSupport", ["EventLoop", arguments], unoptimized),
        tests(
          "DeploymentTests", ["ClusterManager", "CommandSupport", "Deployment", "EventLoop", "Metadata", "MySQLClient"]),
        tests("ConsoleTests", ["Console", "EventLoop", "OperationsWire", "PreparedStatements", "ProtocolOperations"]),
      ]),
    [
      support(target("TestAddresses", ["EventLoop"], unoptimized)),
      support(target("TestChance", [], unoptimized)),
      support(target("TestMySQL", ["MySQLClient"], unoptimized)),
      support(
        target(
          "TestCluster",
          [
            "BinaryCoding", "ClusterManager", "ComputeNode", "EventLoop", "Execution", "Metadata", "MetadataClient",
            "MetadataService", "MySQLClient", "Passwords", "ProtocolStorage", "SQLiteEngine", "SegmentedLog",
            "ShardClient", "StorageNode",
            "TestAddresses", "Wrapper", logging,
          ], unoptimized)),
      tests(
        "SQLTests",
        [
          "BinaryCoding", "CLibPQ", "CMariaDB", "Coordination", "EventLoop", "Metadata", "MetadataClient",
          "MySQLServers", "SQLTypes", "TestAddresses", "TestChance", "TestCluster", "TestMySQL",
        ],
        exclude: ["Files", "README.md"]),
      target("Coordination", ["Metadata", "SQLTypes"]),
      tests("CoordinationTests", ["Coordination", "Metadata", "MetadataDecisions", "SQLTypes", "TestChance"]),
      target(
        "Simulator",
        [
          "Coordination", "Metadata", "MetadataLog", "Raft", "ReplicaCore", "SegmentedLog", "SQLTypes",
          "MetadataDecisions", "MetadataWire", "Plans", "TableLocking", "TransactionModel", hashTrees,
        ],
        optimizedForSize),
      .executableTarget(
        name: "kunlog",
        dependencies: [
          "AuditFiles", "LocalSQL", "SessionCore", "Settings",
          "AccessControl", "BinaryCoding", "ClusterManager", "ComputeNode", "Coordination", "COpenSSL", "Definitions",
          "EventLoop", "Imports", "Passwords",
          "Metadata", "MetadataAudit",
          "MetadataClient", "MetadataDecisions",
          "MetadataLog", "MetadataRPC", "MetadataService", "MetadataWire", "Metrics", "Monitoring", "PostgresWire",
          "ProtocolEtcd",
          "ProtocolMetadata",
          "RPC", "SQLTypes", "SQLite", "SQLiteEngine", "SegmentedLog", "TabletSQL",
          "Simulator", "CommandSupport", "Console", "Deployment", "Reports",
          "Backup", "CBuild", "Execution", "SQLCatalog", "SystemCatalog", "OperationsWire",
          "ProtocolOperations", "ProtocolStorage", "Replica", "ReplicationGroup",
          "MySQLClient", "StorageModel", "StorageNode", "StorageWire", "Wrapper", arguments, logging,
          .product(name: "TOMLKit", package: "TOMLKit"),
        ],
        swiftSettings: strict + unoptimized + inRelease(staticLibraries)
          + (isQuick ? incremental + [.define("QUICK")] : unchecked),
        linkerSettings: linking + [.unsafeFlags([staticLibraries], .when(configuration: .release))]),
      tests("SimulatorTests", ["SegmentedLog", "Simulator", "TestChance"]),
    ],
  ].flatMap { $0 },
  swiftLanguageModes: [.v6])

// SwiftPM builds a target again only if a direct dependency has changed, but a struct's layout also reaches indirect users.
// So every dependency becomes a direct one, except for the tools that check and draw the declared ones.
if Context.environment["KUNLOG_DECLARED_DEPENDENCIES"] == nil {
  func names(_ dependencies: [Target.Dependency]) -> [String] {
    dependencies.compactMap { if case .byNameItem(let name, _) = $0 { name } else { nil } }
  }
  let direct = Dictionary(uniqueKeysWithValues: package.targets.map { ($0.name, names($0.dependencies)) })
  for target in package.targets {
    var pending = names(target.dependencies)
    var known = Set(pending)
    while let next = pending.popLast() {
      for name in direct[next] ?? [] where known.insert(name).inserted {
        pending.append(name)
        target.dependencies.append(.byName(name: name))
      }
    }
  }
}
