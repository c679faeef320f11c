import Glibc
import SQLTypes
import StreamFormats

/// The rows of a database, in a folder that mydumper has written.
struct DumpFolder {
  private let path: String
  private let files: [String]
  /// Where the binlog goes on after these rows.
  let position: UInt64

  init(_ path: String) throws {
    guard let folder = opendir(path) else { throw ImportFailure("\(path): \(String(cString: strerror(errno)))") }
    defer { closedir(folder) }
    var names: [String] = []
    while let entry = readdir(folder) {
      names.append(withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) })
    }
    guard !names.contains(where: { $0.hasSuffix(".sql.gz") || $0.hasSuffix(".sql.zst") }) else {
      throw ImportFailure("\(path) has compressed files; unpack them first")
    }
    var found: [String: String] = [:]
    try Self.read(path + "/metadata") { line in
      let words = String(decoding: line, as: UTF8.self).split { $0.isWhitespace || "#:=\"".contains($0) }
      // The dumped server's own position comes first.
      if words.count == 2, case let key = words[0].lowercased(), found[key] == nil { found[key] = String(words[1]) }
    }
    guard let file = found["log"] ?? found["file"] ?? found["source_log_file"],
      let offset = (found["pos"] ?? found["position"] ?? found["source_log_pos"]).flatMap({ UInt64($0) })
    else { throw ImportFailure("\(path)/metadata names no position in the binlog") }
    (self.path, files, position) = (path, names.sorted(), BinlogFeed.position(file: file, offset: offset))
  }

  func obstacles(to tables: [ImportedTable], of database: String) -> [ImportFinding] {
    tables.compactMap { table in
      if let column = table.stored.first(where: { $0.baseType == "float" }) {
        return .obstacle("The column \(column.name) of \(table.text) is a FLOAT, of which mydumper loses digits.")
      }
      return files.contains("\(database).\(table.name)-schema.sql") ? nil : .obstacle("The dump lacks \(table.text).")
    }
  }

  /// Passes on the rows as a SELECT would give them.
  func rows(of table: ImportedTable, in database: String, each: ([Field]) throws -> Void) throws {
    let (start, characterSets) = ("\(database).\(table.name).", CharacterSets())
    for file in files
    where file.hasPrefix(start) && file.dropFirst(start.count).drop(while: { $0.isNumber || $0 == "." }) == "sql" {
      var (statement, isBinary) = ([UInt8](), false)
      try Self.read(path + "/" + file) { line in
        // Strings have no line breaks.
        statement += line
        guard line.suffix(2).elementsEqual(";\n".utf8) else { return }
        defer { statement = [] }
        guard statement.starts(with: "INSERT".utf8) || statement.starts(with: "REPLACE".utf8) else {
          return isBinary = isBinary || String(decoding: statement, as: UTF8.self).contains("SET NAMES binary")
        }
        do {
          try rows(of: DumpedInsert(statement), table, isBinary ? characterSets : nil, each)
        } catch let error as FormatError {
          throw ImportFailure("\(path)/\(file): \(UserData.marked("\(error)"))")
        }
      }
    }
  }

  private func rows(
    of insert: DumpedInsert, _ table: ImportedTable, _ characterSets: CharacterSets?, _ each: ([Field]) throws -> Void
  ) throws {
    guard insert.table == table.name else { return }
    let (columns, names) = (table.stored, insert.columns ?? table.columns.map(\.name))
    let places = columns.compactMap { names.firstIndex(of: $0.name) }
    guard places.count == columns.count, insert.rows.allSatisfy({ $0.count == names.count }) else {
      throw ImportFailure("the dump has other columns than the source", .copyAgain)
    }
    let areBits = columns.map { $0.kind == .bits }
    for row in insert.rows {
      try each(
        columns.indices.map { place in
          guard let value = row[places[place]] else { return nil }
          if areBits[place] { return Array("\(value.reduce(UInt64(0)) { $0 << 8 | UInt64($1) })".utf8) }
          return try characterSets?.utf8(value, of: columns[place]) ?? value
        })
    }
  }

  private static func read(_ path: String, eachLine: (UnsafeRawBufferPointer) throws -> Void) throws {
    guard let file = fopen(path, "re") else { throw ImportFailure("\(path): \(String(cString: strerror(errno)))") }
    var (line, room): (UnsafeMutablePointer<CChar>?, Int) = (nil, 0)
    defer { _ = (free(line), fclose(file)) }
    while case let count = getline(&line, &room, file), count > 0 {
      try eachLine(UnsafeRawBufferPointer(start: line, count: count))
    }
    guard ferror(file) == 0 else { throw ImportFailure("\(path): \(String(cString: strerror(errno)))") }
  }
}
