import Testing

// Tests with real processes run in two lanes side by side, because a cluster mostly waits. More would make each other miss
// their times on two cores.

/// One cluster at a time, on ports below 20000.
@Suite(.serialized)
enum FirstLane {}

/// One cluster at a time, on ports from 20000 on: moves of tables, and the installation.
@Suite(.serialized)
enum SecondLane {}
