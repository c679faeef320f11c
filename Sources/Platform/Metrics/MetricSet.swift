/// A metric's type in Prometheus.
package enum MetricKind: String, Sendable {
  /// Only increases, from 0 at the start of the process.
  case counter
  /// Increases and decreases.
  case gauge
  case histogram
}

/// A label, which distinguishes the series of a metric.
package struct MetricLabel: Sendable, Hashable {
  package let name: String
  package let value: String

  package init(_ name: String, _ value: String) {
    self.name = name
    self.value = value
  }
}

/// One metric with its series.
package struct MetricFamily: Sendable {
  /// The value of a series.
  package enum Value: Sendable {
    case number(Double)
    case histogram(Histogram)
  }
  /// A value under its labels.
  package struct Series: Sendable {
    package var labels: [MetricLabel]
    package var value: Value
  }

  package let name: String
  package let kind: MetricKind
  package let help: String
  package fileprivate(set) var series: [Series] = []
}

/// All metrics of a process at one moment, in the order added. Names follow Prometheus' conventions
/// (https://prometheus.io/docs/practices/naming/): a base unit stands last, counters end with `_total`.
package struct MetricSet: Sendable {
  /// The metrics, with unique names.
  package private(set) var families: [MetricFamily] = []
  private var places: [String: Int] = [:]

  /// Makes an empty set.
  package init() {}

  /// Adds a counter's series.
  package mutating func counter(_ name: String, _ help: String, _ value: UInt64, _ labels: (String, String)...) {
    add(name, .counter, help, .number(Double(value)), labels)
  }

  /// Adds a counter's series, measured in seconds.
  package mutating func counter(
    _ name: String, _ help: String, seconds: Double, _ labels: (String, String)...
  ) {
    add(name, .counter, help, .number(seconds), labels)
  }

  /// Adds a gauge's series.
  package mutating func gauge(_ name: String, _ help: String, _ value: Double, _ labels: (String, String)...) {
    add(name, .gauge, help, .number(value), labels)
  }

  /// Adds a gauge's series.
  package mutating func gauge(
    _ name: String, _ help: String, _ value: some BinaryInteger, _ labels: (String, String)...
  ) {
    add(name, .gauge, help, .number(Double(value)), labels)
  }

  /// Adds a gauge's series: 1 for true, 0 for false.
  package mutating func gauge(_ name: String, _ help: String, _ value: Bool, _ labels: (String, String)...) {
    add(name, .gauge, help, .number(value ? 1 : 0), labels)
  }

  /// Adds a histogram's series.
  package mutating func histogram(_ name: String, _ help: String, _ value: Histogram, _ labels: (String, String)...) {
    add(name, .histogram, help, .histogram(value), labels)
  }

  /// Only these metrics.
  package func filter(_ isKept: (MetricFamily) -> Bool) -> MetricSet {
    var kept = MetricSet()
    kept.families = families.filter(isKept)
    for (place, family) in kept.families.enumerated() { kept.places[family.name] = place }
    return kept
  }

  /// Adds all of another set.
  package mutating func add(_ other: MetricSet) {
    for family in other.families {
      let place = place(family.name, family.kind, family.help)
      families[place].series += family.series
    }
  }

  private mutating func add(
    _ name: String, _ kind: MetricKind, _ help: String, _ value: MetricFamily.Value, _ labels: [(String, String)]
  ) {
    let place = place(name, kind, help)
    families[place].series.append(.init(labels: labels.map { MetricLabel($0.0, $0.1) }, value: value))
  }

  private mutating func place(_ name: String, _ kind: MetricKind, _ help: String) -> Int {
    if let place = places[name] {
      assert(families[place].kind == kind, "\(name) is a \(families[place].kind.rawValue)")
      return place
    }
    assert(MetricSet.isName(name), "'\(name)' is not a valid metric name")
    assert((kind == .counter) == name.hasSuffix("_total"), "\(name): counters, and only they, end with _total")
    places[name] = families.count
    families.append(MetricFamily(name: name, kind: kind, help: help))
    return families.count - 1
  }

  /// Letters, digits and underscores, not beginning with a digit.
  private static func isName(_ name: String) -> Bool {
    guard let first = name.utf8.first, !(UInt8(ascii: "0")...UInt8(ascii: "9")).contains(first) else { return false }
    return name.utf8.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"):
        true
      default: false
      }
    }
  }
}
