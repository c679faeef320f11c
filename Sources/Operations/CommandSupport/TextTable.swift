/// Left-aligned columns of text with a header.
package struct TextTable {
  private var rows: [[String]]

  package init(header: [String]) { rows = [header] }

  package mutating func add(_ row: [String]) { rows.append(row) }

  package var text: String {
    var widths = [Int](repeating: 0, count: rows.map(\.count).max() ?? 0)
    for row in rows {
      for (column, cell) in row.enumerated() { widths[column] = max(widths[column], cell.count) }
    }
    return rows.map { row in
      var line = ""
      for (column, cell) in row.enumerated() {
        let blanks: Int = widths[column] - cell.count + 2
        line += cell
        if column < row.count - 1 { line += String(repeating: " ", count: blanks) }
      }
      return line
    }.joined(separator: "\n")
  }
}
