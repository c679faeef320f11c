import AuditFiles
import Testing

struct AuditFileCheckTests {
  private let (content, anchor): ([UInt8], AuditAnchor)

  init() {
    var chain = AuditChain(file: "a.jsonl")
    content = (1...5).flatMap { chain.link(Array("{\"n\":\($0)".utf8)[...]) }
    anchor = AuditAnchor(file: "a.jsonl", chain, cluster: "c")
  }

  @Test func `Each changed bit of an anchored file is found`() {
    #expect(AuditFileCheck(file: "a.jsonl", content, anchors: [anchor]).problem == nil)
    for bit in 0..<8 * content.count {
      var changed = content
      changed[bit / 8] ^= 1 << (bit % 8)
      #expect(AuditFileCheck(file: "a.jsonl", changed, anchors: [anchor]).problem != nil)
    }
  }

  @Test func `A torn line after the last anchor is no forgery, but a renamed file is`() {
    let check = AuditFileCheck(file: "a.jsonl", content.dropLast(9), anchors: [])
    #expect(check.problem == nil && check.unanchoredLines == 4)
    #expect(AuditFileCheck(file: "b.jsonl", content, anchors: []).problem != nil)
  }

  @Test func `An anchor is read back from its text`() {
    #expect(AuditAnchor(anchor.text) == anchor)
    #expect(AuditAnchor("file=a.jsonl lines=many") == nil)
  }
}
