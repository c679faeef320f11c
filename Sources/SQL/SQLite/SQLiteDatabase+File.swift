import CSQLite

// Reading a database's file while others write: sqlite.org/wal.html#concurrency.
extension SQLiteDatabase {
  /// Moves the write-ahead log into the file, without waiting; false if a reader holds a part back.
  package func checkpointWhole() throws(SQLiteError) -> Bool {
    var (frames, moved): (Int32, Int32) = (-1, -1)
    let result = sqlite3_wal_checkpoint_v2(handle.pointer, "main", SQLITE_CHECKPOINT_PASSIVE, &frames, &moved)
    guard result == SQLITE_OK || result & 0xFF == SQLITE_BUSY else {
      throw SQLiteError(handle: handle.pointer, result: result)
    }
    return result == SQLITE_OK && frames >= 0 && moved == frames
  }

  /// Reads through SQLite's own descriptor: closing another one would release the process's locks on the file.
  package func readFile(at offset: Int, count: Int) throws(SQLiteError) -> [UInt8] {
    var file: UnsafeMutablePointer<sqlite3_file>?
    sqlite3_file_control(handle.pointer, "main", SQLITE_FCNTL_FILE_POINTER, &file)
    var result = SQLITE_IOERR
    let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      if let read = file?.pointee.pMethods?.pointee.xRead {
        result = read(file, buffer.baseAddress, Int32(count), Int64(offset))
      }
      filled = result == SQLITE_OK ? count : 0
    }
    guard result == SQLITE_OK else { throw SQLiteError(handle: nil, result: result) }
    return bytes
  }
}
