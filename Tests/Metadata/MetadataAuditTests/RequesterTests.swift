import Metadata
import MetadataAudit
import Testing

@Suite
struct RequesterTests {
  @Test(
    "No role's name is read as another login", arguments: ["ada", "abc as x", "abc, x", "a@b", "\"a\"", "(cleanup)"])
  func names(_ name: String) {
    let alone = Requester("\(name.inPrincipal)@compute-1")
    #expect([alone.login, alone.role, alone.node] == [name, name, "compute-1"])
    let several = Requester("\(name.inPrincipal) as team, abc@compute-1")
    #expect([several.login, several.role] == [name, "team, abc"])
  }

  @Test("The cluster's own work names its task and no role")
  func tasks() {
    let requester = Requester("\(ClusterTask.analyze.principal)@compute-1")
    #expect([requester.login, requester.role] == ["(automatic analyze)", nil])
    #expect(Requester("(scheduled event) as ada@compute-1").role == "ada")
  }
}
