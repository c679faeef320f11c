import Metadata
import SQLTypes

/// COMMENT ON.
extension ObjectDecider {
  func setComment(_ comment: Comment) throws(Rejection) {
    guard decision.image.exists(comment.objectID) else {
      throw Rejection(.undefinedObject, "object with OID \(comment.objectID) does not exist")
    }
    guard (comment.text?.utf8.count ?? 0) <= Comment.maximumBytes else {
      throw Rejection(.programLimitExceeded, "a comment has at most \(Comment.maximumBytes) bytes")
    }
    var comment = comment
    // As in PostgreSQL, an empty text removes it.
    if comment.text?.isEmpty == true { comment.text = nil }
    if decision.image.comment(on: comment.objectID, comment.subject) != comment.text {
      decision.emit(.commentChanged(comment))
    }
  }
}
