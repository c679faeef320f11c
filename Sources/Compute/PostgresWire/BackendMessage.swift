import SQLTypes
import SessionModel

/// Messages from the server (PostgreSQL 15 manual, 55.7, marked B), except DataRow and CopyData: `DataRowEncoder` and
/// `CopyEncoder` write those in batches, directly into the output.
package enum BackendMessage: Sendable, Equatable {
  /// A bare byte: `S` if TLS follows, else `N`.
  case encryptionAnswer(accepted: Bool)
  /// `R` 10: the offered SASL mechanisms.
  case authenticationSASL(mechanisms: [String])
  /// `R` 11: a step of the exchange.
  case authenticationSASLContinue([UInt8])
  /// `R` 12: its last step.
  case authenticationSASLFinal([UInt8])
  /// `R` 0: the client is authenticated.
  case authenticationOK
  /// `v`: the newest supported minor version, and the options that are not supported.
  case negotiateProtocolVersion(newest: UInt32, unknownOptions: [String])
  /// `S`: the value of a reported setting.
  case parameterStatus(name: String, value: String)
  case notification(processID: Int32, channel: String, payload: String)
  /// `K`: the keys that a cancel request must carry.
  case backendKeyData(processID: Int32, secretKey: Int32)
  /// `Z`: the server is ready for the next command.
  case readyForQuery(TransactionStatus)
  /// `T`: the columns of the rows that follow.
  case rowDescription([ResultColumn], formats: [FormatCode])
  /// `t`: the types of a statement's parameters.
  case parameterDescription([UInt32])
  /// `n`: the statement returns no rows.
  case noData
  /// `1`
  case parseComplete
  /// `2`
  case bindComplete
  /// `3`
  case closeComplete
  /// `s`: the row limit was reached; the portal can continue.
  case portalSuspended
  /// `C`: the command tag.
  case commandComplete(tag: String)
  /// `I`: the query was empty.
  case emptyQueryResponse
  /// `G`: the client may send COPY data.
  case copyInResponse(format: FormatCode, columnCount: Int)
  /// `H`: COPY data follows.
  case copyOutResponse(format: FormatCode, columnCount: Int)
  /// `W`: a change stream follows.
  case copyBothResponse
  /// `c`
  case copyDone
  /// `E`
  case errorResponse(Severity, SQLError)
  /// `N`
  case noticeResponse(SQLNotice)
  /// One of the others, as a `MessageWriter` has written it before.
  case encoded([UInt8])
}
