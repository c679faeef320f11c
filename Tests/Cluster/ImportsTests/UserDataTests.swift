import Imports
import Testing

@Suite struct UserDataTests {
  @Test(
    "A marked value leaves the message and comes back, whatever it contains",
    arguments: ["7", "", "'a)', 'b'", "<hidden>", "\u{301}e", "two\nlines"])
  func roundTrip(value: String) {
    let (text, values) = UserData.separated("t: (id)=(\(UserData.marked(value))); u: (\(UserData.marked("8"))) differs")
    #expect(text == "t: (id)=(<hidden>); u: (<hidden>) differs" && values == [value, "8"])
    #expect(UserData.joined(text, values) == "t: (id)=(\(value)); u: (8) differs")
  }

  @Test("A value cannot end its own marks")
  func marksInValue() {
    #expect(UserData.separated("(\(UserData.marked("a\u{2069}secret")))").text == "(<hidden>)")
  }

  @Test("Placeholders without a value stay")
  func missingValues() {
    #expect(UserData.joined("<hidden> and <hidden>", ["1"]) == "1 and <hidden>")
    #expect(UserData.joined("", []) == "")
  }
}
