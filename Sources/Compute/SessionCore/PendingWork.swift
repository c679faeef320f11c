import SQLRoutines
import SQLTypes

/// What a transaction does at its end, besides the checks of foreign keys.
package struct PendingWork {
  package var triggers: [Firing] = []
  package var notifications: [Notification] = []
  /// The channels that the session listens to after the commit; nil if they stay.
  package var channels: Set<ExactText>?

  package var isSilent: Bool { notifications.isEmpty && channels == nil }
}
