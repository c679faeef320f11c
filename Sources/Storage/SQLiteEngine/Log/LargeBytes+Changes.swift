import Metadata
import SQLTypes
import StorageEngine

// A changeset as the engine reads it. These block, unless it is small.
extension LargeBytes {
  func loaded() throws(EngineFailure) -> [UInt8] {
    do throws(SQLError) { return try read() } catch { throw EngineFailure(error: error) }
  }

  /// See `ChangeFormat.split`.
  func pieces(ofBytes size: Int = ChangeFormat.pieceBytes) throws(EngineFailure) -> [LargeBytes] {
    do throws(SQLError) { return try ChangeFormat.split(self, pieceBytes: size) } catch {
      throw EngineFailure(error: error)
    }
  }

  /// The changeset that undoes a piece.
  func inverse(in tablet: TabletID) throws(EngineFailure) -> LargeBytes {
    let inverse = try loaded().withUnsafeBytes { bytes in
      Result { () throws(ChangeReader.Failure) in try ChangeFormat.inverse(bytes) }
    }
    return LargeBytes(try inverse.mapError { EngineFailure.damagedChanges($0, tablet) }.get())
  }
}
