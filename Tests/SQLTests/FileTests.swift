import Testing

/// The files of Files/ on clusters in this process. tools/test-sql runs the tests side by side.
struct FileTests {
  @Test(arguments: Case.share(isPrepared: false))
  func simple(_ file: Case) async throws { try await check(file, isPrepared: false) }

  @Test(arguments: Case.share(isPrepared: true))
  func prepared(_ file: Case) async throws { try await check(file, isPrepared: true) }

  @Test(arguments: Case.wrapped)
  func wrapped(_ file: Case) async throws { try await check(file, isPrepared: false) }

  @Test func rules() async throws {
    for failure in try await RuleFiles.failures() { Issue.record("\(failure)") }
  }

  private func check(_ file: Case, isPrepared: Bool) async throws {
    for (line, text) in try await file.failures(of: file.read(), isPrepared: isPrepared) {
      let place = SourceLocation(fileID: "SQLTests/\(file.name).sql", filePath: file.path, line: line, column: 1)
      Issue.record("\(text)", sourceLocation: place)
    }
  }
}
