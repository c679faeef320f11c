import Metadata
import SQLPlanner
import SQLTypes

// pg_proc, pg_aggregate, pg_cast, and the operators and collations of users.
extension PostgresCatalog {
  func routineRows() -> [CatalogRow] {
    func oids(_ arguments: [FunctionDefinition.Argument]) -> [String] { arguments.map { "\($0.type.catalogOID)" } }
    return objects.routines.map { function in
      let (all, traits) = (function.arguments, function.traits)
      var row: CatalogRow = [
        "oid": .oid(function.id.rawValue), "proname": .name(function.name),
        "pronamespace": .oid(function.schemaID.rawValue), "proowner": .oid(function.ownerID.rawValue),
        "prosecdef": .boolean(function.isSecurityDefiner), "proisstrict": .boolean(function.isStrict),
        "proretset": .boolean(function.returnsSet),
        "pronargs": .number(function.inputs.count), "proargtypes": .text(oids(function.inputs).joined(separator: " ")),
        "proacl": CatalogGrants(objects).accessList(function.id),
      ]
      row["prolang"] = .oid(
        function.isAggregate
          ? 12 : function.isMySQL ? Self.mysqlLanguage : function.isProcedural ? CatalogOID.proceduralLanguage : 14)
      row["prokind"] = .text(function.isAggregate ? "a" : function.isProcedure ? "p" : "f")
      row["procost"] = .real(traits["cost"].flatMap(Double.init) ?? 100)
      row["prorows"] = .real(traits["rows"].flatMap(Double.init) ?? (function.returnsSet ? 1000 : 0))
      row["proleakproof"] = .boolean(traits["leakproof"] == "true")
      row["provolatile"] = .text(String(function.volatility.rawValue.prefix(1)))
      row["proparallel"] = .text(String(traits["parallel"]?.prefix(1) ?? "u"))
      row["pronargdefaults"] = .number(all.count { $0.defaultExpression != nil })
      row["prorettype"] = .oid((function.result ?? .void).catalogOID)
      row["prosrc"] = .text(function.isAggregate ? "aggregate_dummy" : traits["body"] == nil ? function.body : "")
      if function.isUnaccentInC {
        (row["prolang"], row["procost"]) = (.oid(13), .real(traits["cost"].flatMap(Double.init) ?? 1))
        (row["probin"], row["prosrc"]) = (
          .text(FunctionDefinition.unaccentInC[0]), .text(FunctionDefinition.unaccentInC[1])
        )
      }
      if all.contains(where: { $0.mode != .in }) {
        row.add([
          "proallargtypes": CatalogRow.array(oids(all)), "proargmodes": CatalogRow.array(all.map(\.mode.rawValue)),
        ])
      }
      if all.contains(where: { !$0.name.isEmpty }) { row["proargnames"] = .text(ArrayText.text(all.map(\.name))) }
      row["proconfig"] = CatalogRow.list(function.settings)
      return row
    }
  }

  func aggregates() -> [CatalogRow] {
    let own = objects.routines.filter(\.isAggregate).map { ($0.id.rawValue, $0.traits) }
    return (SystemFunctions.all.filter { $0.kind == .aggregate }.map { ($0.oid, [:]) } + own).map { oid, traits in
      func object(_ name: String) -> StoredValue { Self.object(traits[name]) }
      return [
        "aggfnoid": .oid(oid), "aggkind": .text("n"), "aggtransfn": object("sfunc"), "aggfinalfn": object("finalfunc"),
        "aggtranstype": object("stype"),
        "aggfinalmodify": .text("r"), "aggmfinalmodify": .text("r"),
        "agginitval": traits["initcond"].map(StoredValue.text) ?? .null,
      ]
    }
  }

  /// The oid of an object that a trait names: by its id, or a built-in function by its name.
  private static func object(_ trait: String?) -> StoredValue {
    .oid(trait.flatMap { UInt32($0) ?? SystemFunctions.functions(named: $0).first?.oid } ?? 0)
  }

  func userCasts() -> [CatalogRow] {
    objects.functions.filter { $0.kind == "cast" }.map {
      [
        "oid": .oid($0.id.rawValue), "castsource": .oid($0.arguments[0].type.oid),
        "casttarget": .oid($0.arguments[1].type.oid),
        "castfunc": Self.object($0.traits["function"]), "castcontext": .text(String("\($0.castContext)".prefix(1))),
        "castmethod": .text($0.body.isEmpty ? "i" : "f"),
      ]
    }
  }

  func userOperators() -> [CatalogRow] {
    objects.functions.filter { $0.kind == "operator" }.map {
      let types = $0.arguments.map(\.type.oid)
      return [
        "oid": .oid($0.id.rawValue), "oprname": .name($0.name), "oprnamespace": .oid($0.schemaID.rawValue),
        "oprowner": .oid($0.ownerID.rawValue), "oprkind": .text(types.count == 1 ? "l" : "b"),
        "oprleft": .oid(types.dropLast().first ?? 0), "oprright": .oid(types.last ?? 0),
        "oprresult": .oid($0.result?.oid ?? 0),
        "oprcode": Self.object($0.traits["function"]),
      ]
    }
  }

  func userCollations() -> [CatalogRow] {
    objects.functions.filter { $0.collation != nil }.map {
      let (isICU, locale) = ($0.traits["provider"] == "icu", StoredValue.text($0.traits["locale"] ?? ""))
      return [
        "oid": .oid($0.id.rawValue), "collname": .name($0.shownName), "collnamespace": .oid($0.schemaID.rawValue),
        "collowner": .oid($0.ownerID.rawValue), "collprovider": .text(isICU ? "i" : "c"),
        "collencoding": .integer(isICU ? -1 : 6),
        "collisdeterministic": .boolean($0.collation?.isFolded != true), "collcollate": isICU ? .null : locale,
        "collctype": isICU ? .null : locale, "colliculocale": isICU ? locale : .null,
        "colllocale": isICU ? locale : .null,
      ]
    }
  }

  func casts() -> [CatalogRow] {
    FunctionCatalog.standard.casts.enumerated().filter { lists(types: [$1.source.oid, $1.target.oid]) }.map {
      number, cast in
      [
        "oid": .number(10_000 + number), "castsource": .oid(cast.source.oid), "casttarget": .oid(cast.target.oid),
        "castcontext": .text(String("\(cast.context)".prefix(1))),
        "castmethod": .text(cast.isBinaryCoercible ? "b" : "f"),
      ]
    }
  }

  private static let extensionFunctions = [
    "unaccent": ["unaccent"], "pg_trgm": ["similarity", "word_similarity", "strict_word_similarity", "show_trgm"],
    "pgcrypto": ["digest", "hmac", "crypt", "gen_salt", "gen_random_bytes"],
    "uuid-ossp": [
      "uuid_generate_v1", "uuid_generate_v1mc", "uuid_generate_v3", "uuid_generate_v4", "uuid_generate_v5",
    ],
    "fuzzystrmatch": ["levenshtein", "soundex", "metaphone", "dmetaphone"],
  ]

  func procedures() -> [CatalogRow] {
    let functions =
      objects.only?.sorted().compactMap { SystemFunctions.function(oid: $0.rawValue) } ?? SystemFunctions.all
    // Applications look here to learn whether an extension is installed.
    let hidden = Self.extensionFunctions.filter { !image.hasExtension($0.key) }.flatMap(\.value)
    return functions.filter { lists(types: $0.arguments + [$0.result]) && !hidden.contains($0.name) }.map { function in
      let kind = function.kind == .aggregate ? "a" : function.kind == .window ? "w" : "f"
      var row: CatalogRow = ["oid": .oid(function.oid), "proname": .name(function.name)]
      row["prosrc"] = .text(function.name)
      row["pronamespace"] = .oid(CatalogOID.catalogSchema)
      row["proowner"] = .oid(CatalogOID.bootstrapOwner)
      row["prolang"] = .oid(12)
      row["prokind"] = .text(kind)
      row["proisstrict"] = .boolean(function.isStrict)
      row["provolatile"] = .text(function.volatility.rawValue)
      row["proparallel"] = .text("s")
      row["pronargs"] = .number(function.arguments.count)
      row["prorettype"] = .oid(function.result)
      row["proargtypes"] = .text(function.arguments.map(String.init).joined(separator: " "))
      return row
    }
  }
}

extension SQLType {
  /// The type of a relation's rows has the relation's oid.
  var catalogOID: UInt32 { oid == SQLType.record.oid ? rowRelation?.rawValue ?? oid : oid }
}
