import SQLParser
import SQLTypes
import Testing

@Test("A routine with words left out or exchanged is parsed, or refused with its line")
func damagedPrograms() throws {
  let words = """
    << top >> declare a int [] := '{}' ; r record ; b a % type ; c cursor ( k int ) for select k ; begin
    for i in reverse 3 .. 1 loop a [ i ] := i ; exit top when i = 1 ; end loop ; open c ( k := 1 ) ; fetch next from c into r ;
    case r . k when 1 then select 1 into strict r ; else execute 'x' into r using a ; end case ; foreach b slice 1 in array a loop end loop ;
    exception when others then get stacked diagnostics b = message_text ; raise notice '%' , b using hint = 'h' ; end top
    """.split(whereSeparator: \.isWhitespace)
  func parse(_ words: [Substring]) throws(SQLError) {
    _ = try ProgramParser.parse(words.joined(separator: " "), isProcedural: true, .init(name: "f"))
  }
  try parse(words)
  var state: UInt64 = 1
  for round in 0..<3000 {
    state = state &* 6_364_136_223_846_793_005 &+ 1
    var damaged = words
    damaged[round % words.count] = round % 3 == 0 ? "" : words[Int(state >> 33) % words.count]
    if round % 7 == 0 { damaged = Array(damaged[...(round % words.count)]) }
    do { try parse(damaged) } catch { #expect(error.context?.hasSuffix("line 1") == true) }
  }
}
