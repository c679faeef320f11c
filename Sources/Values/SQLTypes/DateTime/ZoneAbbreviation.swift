/// Time zone abbreviations: PostgreSQL's three sets (manual, appendix B.4).
package enum ZoneAbbreviation: Sendable {
  /// A fixed offset, in seconds east of UTC.
  case fixed(Int, isDaylightSaving: Bool)
  /// The offset of the abbreviation in this zone, at the time in question.
  case varying(zone: String)

  /// The meaning of an abbreviation in lower case, nil for an unknown one.
  package static func named(_ name: String, in modes: SessionModes) -> ZoneAbbreviation? {
    overrides(in: modes)[name].map { .fixed($0, isDaylightSaving: false) } ?? known[name]
  }

  /// All abbreviations in lower case, sorted.
  package static func names(in modes: SessionModes) -> [String] {
    Set(known.keys).union(overrides(in: modes).keys).sorted()
  }

  private static func overrides(in modes: SessionModes) -> [String: Int] {
    guard modes.contains(.australianZones) else { return modes.contains(.indianZones) ? ["ist": 19_800] : [:] }
    return ["cst": 34_200, "east": 36_000, "est": 36_000, "sast": 34_200, "sat": 34_200, "wst": 28_800]
  }

  /// Full names of zones that are single words: valid in a date, although not every context can look them up.
  static let plainZones: Set<String> = [
    "cuba", "egypt", "eire", "gb", "greenwich", "hongkong", "iceland", "iran", "israel", "jamaica", "japan",
    "kwajalein", "libya", "navajo", "poland", "portugal", "prc", "roc", "rok", "singapore", "turkey", "universal",
  ]

  private static let known: [String: ZoneAbbreviation] = {
    var known: [String: ZoneAbbreviation] = [:]
    func read(_ table: String, _ meaning: (Substring) -> ZoneAbbreviation) {
      for line in table.split(separator: "\n") {
        let words = line.split(separator: " ")
        for word in words.dropFirst() { known[String(word)] = meaning(words[0]) }
      }
    }
    read(standard) { .fixed(Int($0) ?? 0, isDaylightSaving: false) }
    read(daylight) { .fixed(Int($0) ?? 0, isDaylightSaving: true) }
    read(varying) { .varying(zone: String($0)) }
    return known
  }()

  private static let standard = """
    -36000 hst taht
    -34200 mart
    -32400 akst gamt
    -28800 pst
    -25200 mst
    -21600 cst galt
    -18000 act cot est pet
    -14400 bot amt ast
    -12600 nft nst
    -10800 bra brt gft pmst uyt wgt
    -7200 fnt
    -3600 egt azot
    0 gmt uct ut utc z zulu wet
    3600 wat cet met mez
    7200 sast ist eet
    10800 eat fet
    12600 irt
    14400 mut ret sct
    16200 aft
    18000 pkt tjt uzt mvt tft
    20700 npt
    21600 almt bdt btt xjt
    23400 mmt
    25200 ict wast cxt
    28800 bnt bort cct hkt myt pht awst
    31500 acwst
    32400 jayt jst kst pwt
    34200 acst cast
    36000 ddut aest ligt chut mpt pgt trut yapt
    37800 lhst
    39600 pont vut
    43200 nzt fjt gilt mht nzst tvt wakt wft
    45900 chast
    46800 tot
    """

  private static let daylight = """
    -28800 akdt
    -25200 pdt
    -21600 mdt
    -18000 cdt
    -14400 edt
    -10800 clst pyst adt
    -9000 ndt
    -7200 brst pmdt uyst wgst
    -3600 fnst
    0 egst azost
    3600 bst wetdst
    7200 bdst cest cetdst mest mesz metdst
    10800 idt eest eetdst
    14400 msd
    18000 must
    21600 kgst pkst uzst yekst
    25200 almst
    28800 wadt
    32400 ulast awsst wdt
    36000 kdt
    37800 acsst acdt cadt sadt
    39600 aesst aedt
    46800 fjst nzdt
    49500 chadt
    """

  private static let varying = """
    America/Argentina/Buenos_Aires art arst
    America/Asuncion pyt
    America/Caracas vet
    America/Guyana gyt
    America/Santiago clt
    Antarctica/Davis davt
    Antarctica/Mawson mawt
    Asia/Anadyr anast anat
    Asia/Ashgabat tmt
    Asia/Baku azst azt
    Asia/Bishkek kgt
    Asia/Colombo lkt
    Asia/Irkutsk irkst irkt
    Asia/Kamchatka petst pett
    Asia/Krasnoyarsk krast krat
    Asia/Magadan magst magt
    Asia/Novosibirsk novst novt
    Asia/Omsk omsst omst
    Asia/Singapore sgt
    Asia/Tbilisi gest get
    Asia/Ulaanbaatar ulat
    Asia/Vladivostok vlast vlat
    Asia/Yakutsk yakst yakt
    Asia/Yekaterinburg yekt
    Asia/Yerevan amst
    Atlantic/Stanley fkst fkt
    Australia/Lord_Howe lhdt
    Europe/Moscow msk
    Europe/Volgograd volt
    Indian/Chagos iot
    Pacific/Easter easst east
    Pacific/Fakaofo tkt
    Pacific/Kiritimati lint
    Pacific/Kosrae kost
    Pacific/Niue nut
    Pacific/Rarotonga ckt
    """
}
