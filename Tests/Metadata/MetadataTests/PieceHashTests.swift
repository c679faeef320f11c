import Metadata
import SQLTypes
import Testing

@Suite struct PieceHashTests {
  @Test("The hashes of split keys are those of docs/reference/routes.md")
  func vectors() {
    #expect(PieceHashing.scattered.hash(.null, as: .int4) == 0xE220_A839_7B1D_CDAF)
    #expect(PieceHashing.scattered.hash(.integer(1), as: .int4) == 0xBFEF_8030_DDC2_D772)
    #expect(PieceHashing.scattered.hash(.integer(-1), as: .int8) == 0xA577_782B_C52A_9F5A)
    #expect(PieceHashing.inRuns.hash(.integer(1000), as: .int8) == 0x7110_541C_BD8E_E6F5)
    #expect(PieceHashing.inTurn.hash(.integer(1000), as: .int8) == 0x20D4_025E_BAD7_87EF)
    #expect(PieceHashing.scattered.hash(.text(""), as: .text) == 0xE587_D3DF_F9E9_2ED0)
    #expect(PieceHashing.inTurn.hash(.text("é"), as: .text) == 0x6A69_45BD_76F7_C914)
    #expect(PieceHashing.scattered.hash(.text("1.50"), as: .numeric) == 0x7559_B559_B216_AE0B)
  }
}
