/// Lawrence Philips's Double Metaphone, which gives a word two codes, for two ways to pronounce it.
package enum DoubleMetaphone {
  package static func code(_ text: String, isAlternate: Bool) -> String {
    rules.code(text.utf8.map(\.capital), length: 4, isAlternate: isAlternate)
  }

  private static let slavic = "any:W,K,CZ"
  private static let germanic = "start:VAN_,VON_,SCH"

  // As in PostgreSQL, Ç and Ñ stand for their bytes in Latin-1, although texts are in UTF-8.
  private static let rules = SoundRules(
    vowels: "AEIOUY",
    """
    G,K,P,W -1:^GN,^KN,^PN,^WR,^PS > -
    A,E,I,O,U,Y -1:^ > A
    BB,B > P
    Ç > S
    CH -1:A !-2:^,@ !2:I,E > K
    CH -2:BACHER,MACHER > K
    CA -1:^CAESAR > S
    CH 2:IA > K
    CH !-1:^ 2:AE > K X
    CH -1:^ 2:ARAC,ARIS,OR,YM,EM !2:ORE > K
    CH \(germanic) > K
    CH -2:ORCHES,ARCHIT,ORCHID > K
    CH 2:T,S > K
    CH -1:^,A,O,U,E 2:L,R,N,M,B,H,F,V,W,_ > K
    CH -1:^ > X
    CH start:MC > K
    CH > X K
    CZ !-2:WI > S X
    CCI 3:A > X
    CCI,CCE,CCH !2:HU -2:^A,.UCCEE,.UCCES > KS
    CCI,CCE,CCH !2:HU !-2:^M > X
    CC !-2:^M > K
    CI 2:O,E,A > S X
    CI,CE,CY > S
    CC !2:E,I > K
    CK,CG,CQ,C_C,C_Q,C_G,C > K
    DGI,DGE,DGY > J
    DG > TK
    DT,DD,D > T
    FF,F,VV,V > F
    GH -1:^GHI > J
    GH !-1:@ > K
    GH -3:B,H,D,.B,.H,.D > -
    GH -4:B,H > -
    GH -1:U -3:C,G,L,R,T > F
    GH -1:I > -
    GH > K
    GN \(slavic) > KN
    GN -2:^@ > KN N
    GN !2:EY > N KN
    GN > KN
    GL 2:I !\(slavic) > KL L
    G. -1:^ 1:Y,ES,EP,EB,EL,EY,IB,IL,IN,IE,EI,ER > K J
    G. 1:ER,Y !start:DANGER,RANGER,MANGER !-1:E,I,RGY,OGY > K J
    G. -1:.GE,.GI,.GY,AGGI,OGGI \(germanic) > K
    GE 2:T > K
    GI 2:ER_ > J
    G. -1:.GE,.GI,.GY,AGGI,OGGI > J K
    GG,G > K
    H@ -1:^,@ > H
    J start:SAN_ > H
    J -1:^JOSE_ > H
    J 1:OSE > J H
    JJ,J -1:^ > J A
    J -1:@ 1:A,O !\(slavic) > J H
    J 1:$ > J -
    JJ,J !1:L,T,K,S,N,M,B,Z !-1:S,K,L > J
    JJ > -
    KK,K,QQ,Q > K
    LL -1:ILLO$,ILLA$,ALLE$ > L -
    LL -1:ALLE any:AS$,OS$,A$,O$ > L -
    LL,L > L
    MB -1:U 2:$,ER > M
    MM,M > M
    NN,N,Ñ > N
    PH > F
    PP,PB,P > P
    R -2:IER$ !-4:ME,MA !\(slavic) > - R
    RR,R > R
    S -1:ISL,YSL > -
    S -1:^SUGAR > X S
    SH 2:EIM,OEK,OLM,OLZ > S
    SH > X
    SIO,SIA \(slavic) > S
    SIO,SIA,SZ > S X
    S -1:^ 1:M,N,L,W > S X
    SCH 3:ER,EN > X SK
    SCH 3:OO,UY,ED,EM > SK
    SCH -1:^ !3:@,W > X S
    SCH > X
    SCI,SCE,SCY > S
    SC. > SK
    S -2:AIS$,OIS$ > - S
    SS,S > S
    TIO 3:N > X
    TIA,TCH > X
    TH 2:OM,AM > T
    T. 1:H,TH !\(germanic) > 0 T
    TH,TT,TD,T > T
    WR > R
    WICZ,WITZ -1:^ > ATS FFX
    W -1:^ 1:@ > A F
    W -1:^WH > A
    W -1:@W$,EWSKI,EWSKY,OWSKI,OWSKY > - F
    W start:SCH > - F
    WICZ,WITZ > TS FX
    X -1:^ > S
    X -2:AUX$,OUX$ > -
    XC,XX,X > KS
    ZH > J
    ZZ 2:O,I,A > S TS
    ZZ,Z !-1:^,T \(slavic) > S TS
    ZZ,Z > S
    """)
}
