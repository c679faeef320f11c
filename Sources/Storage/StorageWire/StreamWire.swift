import Metadata
import ProtocolStorage

extension StreamPosition.Place {
  package var wire: Kunlog_Storage_V1_StreamPlace { .with { ($0.index, $0.floor) = (index, floor.wire) } }

  package init(wire: Kunlog_Storage_V1_StreamPlace) { self.init(index: wire.index, floor: Timestamp(wire: wire.floor)) }
}
