/// The note that each backup leaves in the metadata log.
package enum BackupNote {
  package static let topic = "backup"
}
