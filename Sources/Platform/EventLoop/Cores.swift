import CLibUV

/// The processor's cores.
package enum Cores {
  /// How many this process may use: those that it may run on, or fewer if its container's quota is smaller.
  package static var count: Int { min(Int(uv_available_parallelism()), ContainerLimits().cores ?? .max) }
}
