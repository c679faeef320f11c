import BinaryCoding
import CommandSupport
import Metadata
import MetadataAudit
import MetadataWire

/// Formats a record as one line of JSON. Events use the protocol's JSON (event.proto).
enum RecordJSON {
  static func text(_ record: Record) -> String { text(record, body: nil) }

  /// - Parameter body: the bytes from which the record's hash follows.
  static func text(_ record: Record, body: [UInt8]?) -> String {
    var fields = [
      "\"index\":\(record.index)", "\"term\":\(record.term)",
      "\"time\":\(quoted(RecordTime.text(record.timeMicroseconds)))",
      "\"time_microseconds\":\(record.timeMicroseconds)", "\"principal\":\(quoted(record.principal))",
    ]
    if let id = record.requestID {
      fields.append("\"request_id\":{\"client\":\(quoted(id.client)),\"sequence\":\(id.sequence)}")
    }
    if let cause = record.cause { fields.append("\"cause\":\(cause)") }
    let events = record.events.map { event in
      (try? event.json()) ?? "{\"kind\":\"\(event.kind)\"}"
    }
    fields.append("\"events\":[\(events.joined(separator: ","))]")
    if record.isUnproved { fields.append("\"is_unproved\":true") }
    if let body { fields.append("\"body\":\"\(Base64.encode(body))\"") }
    fields.append("\"previous_index\":\(record.previousIndex)")
    fields.append("\"previous_hash\":\"\(record.previousHash)\"")
    fields.append("\"hash\":\"\(record.hash)\"")
    return "{\(fields.joined(separator: ","))}"
  }

  private static func quoted(_ text: String) -> String { JSONOutput.quoted(text) }
}

/// Formats a record's time, in UTC with milliseconds.
enum RecordTime {
  static func text(_ microseconds: Int64) -> String { AuditTime.text(microseconds) }
}
