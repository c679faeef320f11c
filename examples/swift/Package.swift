// swift-tools-version: 6.2
import PackageDescription

let package = Package(
  name: "routes",
  // Your own package names a release instead: .package(url: "…/kunlog.git", from: "0.1.0")
  dependencies: [.package(name: "kunlog", path: "../..")],
  targets: [.executableTarget(name: "routes", dependencies: [.product(name: "KunlogClient", package: "kunlog")])])
