import Metadata
import SQLPlanner
import SQLTypes

/// Computes one part of the system catalog from the listed objects.
protocol CatalogPart {
  var objects: CatalogView { get }
}

extension CatalogPart {
  var names: SessionNames { objects.names }
  var image: Image { names.image }
  var session: SessionInfo { names.session }
}
