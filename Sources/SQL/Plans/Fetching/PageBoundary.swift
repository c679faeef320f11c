import SQLTypes

/// The place in the order of a SELECT before which all its pages are complete.
///
/// A SELECT has several pages if it reads the branches of a union, or the partners of several rows. It drops the rows from the
/// boundary on. If it then reaches its end marker, the page that ends first grows. A page may be sorted by only the first keys.
struct PageBoundary<Page: Hashable & Sendable>: Sendable {
  private struct End {
    var page: Page
    var order: [MergeKey]
    var keys: [StoredValue]

    func follows(_ other: [StoredValue], _ languages: LanguageOrder) -> Bool {
      let common = Array(order.prefix(other.count))
      return common.isOrderedBefore(other, keys, by: languages)
        || other.count < keys.count && !common.isOrderedBefore(keys, other, by: languages)
    }
  }

  private let languages: LanguageOrder
  /// Of the incomplete pages, in order.
  private var ends: [End] = []
  private(set) var fetchedPages = 0

  init(languages: @escaping LanguageOrder) { self.languages = languages }

  /// The page that ends first; nil if all are complete.
  var firstPage: Page? { ends.first?.page }

  /// Whether a row whose keys begin with these can precede the boundary.
  func admits(_ keys: [StoredValue]) -> Bool { ends.first?.follows(keys, languages) ?? true }

  /// - Parameter lastRow: nil if the page is complete.
  mutating func note(_ page: Page, lastRow: [StoredValue]?, order: [MergeKey]) {
    fetchedPages += 1
    ends.removeAll { $0.page == page }
    guard let lastRow else { return }
    var end = End(page: page, order: order, keys: order.map { lastRow[$0.column] })
    for place in order.indices { end.order[place].column = place }
    ends.insert(end, at: ends.firstIndex { $0.follows(end.keys, languages) } ?? ends.count)
  }
}
