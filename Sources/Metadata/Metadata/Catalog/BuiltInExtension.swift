/// An extension of PostgreSQL whose types and functions are part of Kunlog.
package struct BuiltInExtension: Sendable {
  package let name: String
  /// As with PostgreSQL 15.
  package let version: String
  package let summary: String

  package static let all = [
    ("bloom", "1.0", "indexes of this kind are accepted, and not used"),
    ("btree_gin", "1.3", "plain types in GIN indexes"),
    ("btree_gist", "1.7", "plain types in GiST indexes and exclusion constraints"),
    ("citext", "1.6", "text without letter case"),
    ("fuzzystrmatch", "1.1", "edit distances and phonetic codes"),
    ("hstore", "1.8", "pairs of keys and values"), ("ltree", "1.2", "paths in a tree"),
    ("pg_stat_statements", "1.10", "statistics of statements"),
    ("pg_trgm", "1.6", "similar texts, by trigrams"), ("pgaudit", "1.7", "the access audit"),
    ("pgcrypto", "1.3", "digests and random bytes"),
    ("unaccent", "1.1", "text without accents"), ("uuid-ossp", "1.1", "makes UUIDs"),
    ("vector", "0.8.0", "vectors and their distances"),
  ].map { BuiltInExtension(name: $0, version: $1, summary: $2) }
}

extension Image {
  package func hasExtension(_ name: String) -> Bool { extensions.values.contains { $0.name == name } }
}
