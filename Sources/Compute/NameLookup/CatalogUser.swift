import EventLoop
import Metadata
import SessionModel
import Settings

/// What `CatalogLookup` needs of a session.
@LoopActor
package protocol CatalogUser: AnyObject {
  var image: Image { get }
  /// The metadata index of `image`'s catalog; nil if the session has definitions that others do not see.
  var sharedCatalogIndex: UInt64? { get }
  var reference: SessionReference { get }
  var database: String { get }
  var databaseID: ObjectID { get }
  var searchPath: [String] { get }
  var usableSchemas: [String] { get }
  var checksUsageAtLookup: Bool { get }
  var settings: SessionSettings { get }
  var user: String { get }
  var roleID: ObjectID { get }
  var isSuperuser: Bool { get }
  var knownPrivileges: KnownPrivileges { get set }

  func report(_ notice: SQLNotice)
}

/// What a role may do with the relations and schemas that a session has used, at one index of the metadata.
package typealias KnownPrivileges = (index: UInt64?, role: ObjectID?, held: [ObjectID: Privileges])
