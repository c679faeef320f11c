// Every file of this target compares and searches text by its bytes: see String+Bytes.swift.
@_exported import SQLTypes
