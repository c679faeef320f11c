import Metadata
import ProtocolMetadata

extension MaterializedViewEvent {
  var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .created(let view):
      .materializedViewCreated(
        .with {
          $0.tableID = view.tableID.rawValue
          $0.query = view.query
          $0.dependencies = view.dependencies.map(\.rawValue)
          $0.populated = view.isPopulated
          $0.refreshedIndex = view.refreshedIndex
        })
    case .refreshed(let id, let isPopulated, let index):
      .materializedViewRefreshed(
        .with {
          $0.tableID = id.rawValue
          $0.populated = isPopulated
          $0.asOf = index
        })
    }
  }

}

extension MaterializedViewCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .create(let draft, let query, let dependencies):
      .createMaterializedView(
        .with {
          $0.table = draft.wire
          $0.query = query
          $0.dependencies = dependencies.map(\.rawValue)
        })
    case .refresh(let id, let isPopulated, let index):
      .refreshMaterializedView(
        .with {
          $0.tableID = id.rawValue
          $0.populated = isPopulated
          $0.asOf = index
        })
    case .drop(let ids, let isCascade):
      .dropMaterializedViews(
        .with {
          $0.ids = ids.map(\.rawValue)
          $0.cascade = isCascade
        })
    }
  }

}
