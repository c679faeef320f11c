/// A connection to a database, of the source or of the cluster: both speak the same dialect. All calls block.
protocol Database: RowReader, RangeReader, RowWriter, ImportSource, ChangeLog, WriteStopper, Provable {}
