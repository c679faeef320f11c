/// The oids of objects that have no id in the image.
package enum CatalogOID {
  package static let catalogSchema: UInt32 = 11
  static let informationSchema: UInt32 = 13000
  static let kunlogSchema: UInt32 = 13700
  package static let schemas = [
    "pg_catalog": catalogSchema, "information_schema": informationSchema, "kunlog": kunlogSchema,
  ]
  package static let bootstrapOwner: UInt32 = 10
}
