import SQLTypes
import SessionModel

// Prepared statements and portals as the protocol knows them.
extension SessionMachine {
  final class Statement {
    let id: Int
    let parameterTypes: [SQLType]
    let columns: [ResultColumn]?
    /// The last answers to a Describe of one of its portals. Drivers ask before each run.
    private var described: [BackendMessage] = []
    private var boundAndDescribed: [BackendMessage] = []
    private var describedFormats: [FormatCode] = []
    private var describedEncoding = ClientEncoding.utf8

    init(id: Int, parameterTypes: [SQLType], columns: [ResultColumn]?) {
      (self.id, self.parameterTypes, self.columns) = (id, parameterTypes, columns)
    }

    /// - Parameter withBind: BindComplete comes first.
    func description(_ formats: [FormatCode], _ encoding: ClientEncoding, withBind: Bool = false) -> [BackendMessage] {
      if described.isEmpty || describedFormats != formats || describedEncoding != encoding {
        var writer = MessageWriter()
        writer.encoding = encoding
        writer.append(.bindComplete)
        let start = writer.count
        writer.append(columns.map { .rowDescription($0, formats: formats) } ?? BackendMessage.noData)
        (boundAndDescribed, described) = ([.encoded(writer.bytes)], [.encoded(Array(writer.bytes[start...]))])
        (describedFormats, describedEncoding) = (formats, encoding)
      }
      return withBind ? boundAndDescribed : described
    }
  }

  struct Portal {
    let id: Int
    let statement: Statement
    let parameters: [StoredValue]
    let resultFormats: [FormatCode]
    var progress = Progress.new

    func request(rowLimit: Int) -> ExecuteRequest {
      ExecuteRequest(
        portal: id, statement: statement.id, parameters: parameters, resultFormats: resultFormats, rowLimit: rowLimit)
    }

    enum Progress {
      /// Has not run.
      case new
      /// Has not run, and cannot, because it would see later writes.
      case outdated
      /// Opened, or stopped at a row limit. Only then does the caller keep something for it.
      case suspended
      /// All rows were sent. Running it again returns none.
      case exhausted
      /// Returned no rows or failed; cannot run again.
      case done
    }
  }

  /// The portals by name. Most runs use the unnamed one, which needs no search.
  struct Portals {
    private var unnamed: Portal?
    private(set) var named: [ExactText: Portal] = [:]

    var count: Int { named.count + (unnamed == nil ? 0 : 1) }

    subscript(name: String) -> Portal? {
      get { name.isEmpty ? unnamed : named[name] }
      set { if name.isEmpty { unnamed = newValue } else { named[name] = newValue } }
    }

    /// Does not copy the whole portal.
    func statement(of name: String) -> Statement? { name.isEmpty ? unnamed?.statement : named[name]?.statement }

    mutating func remove(_ name: String) -> Portal? { name.isEmpty ? unnamed.take() : named.removeValue(forKey: name) }

    mutating func set(_ progress: Portal.Progress, of name: String) {
      if name.isEmpty { unnamed?.progress = progress } else { named[name]?.progress = progress }
    }

    func use(_ statement: Statement) -> Bool {
      unnamed?.statement === statement || !named.isEmpty && named.values.contains { $0.statement === statement }
    }
  }
}
