/// The casts of `pg_cast` between supported types. `=` marks the binary-coercible ones.
///
/// A text from a `citext` is computed, because SQLite would go on comparing the bare column without letter case.
/// PostgreSQL lacks the casts of `xid8`. They serve older columns and routines of that type, which have bigint.
enum CastTable {
  static let casts = """
    int8 int2 assignment pg_to_int2
    int8 int4 assignment pg_to_int4
    int8 float4 implicit pg_to_float4
    int8 float8 implicit pg_to_float8
    int8 numeric implicit pg_int_to_numeric
    int2 int8 implicit $1
    int2 int4 implicit $1
    int2 float4 implicit pg_to_float4
    int2 float8 implicit pg_to_float8
    int2 numeric implicit pg_int_to_numeric
    int4 int8 implicit $1
    int4 int2 assignment pg_to_int2
    int4 float4 implicit pg_to_float4
    int4 float8 implicit pg_to_float8
    int4 numeric implicit pg_int_to_numeric
    float4 int8 assignment pg_to_int8
    float4 int2 assignment pg_to_int2
    float4 int4 assignment pg_to_int4
    float4 float8 implicit $1
    float4 numeric assignment pg_float4_to_numeric
    float8 int8 assignment pg_to_int8
    float8 int2 assignment pg_to_int2
    float8 int4 assignment pg_to_int4
    float8 float4 assignment pg_to_float4
    float8 numeric assignment pg_float8_to_numeric
    numeric int8 assignment pg_numeric_to_int8
    numeric int2 assignment pg_numeric_to_int2
    numeric int4 assignment pg_numeric_to_int4
    numeric float4 implicit pg_numeric_to_float4
    numeric float8 implicit pg_numeric_to_float8
    int4 bool explicit ($1 <> 0)
    bool int4 explicit $1
    int8 oid implicit pg_int8_to_oid
    int2 oid implicit pg_int4_to_oid
    int4 oid implicit =
    oid int8 assignment $1
    oid int4 assignment =
    oid regproc implicit =
    regproc oid implicit =
    int8 regproc implicit pg_int8_to_oid
    int2 regproc implicit pg_int4_to_oid
    int4 regproc implicit =
    regproc int8 assignment $1
    regproc int4 assignment =
    oid regclass implicit =
    regclass oid implicit =
    int8 regclass implicit pg_int8_to_oid
    int2 regclass implicit pg_int4_to_oid
    int4 regclass implicit =
    regclass int8 assignment $1
    regclass int4 assignment =
    text regclass implicit pg_in(2205, $1, -1)
    varchar regclass implicit pg_in(2205, $1, -1)
    oid regtype implicit =
    regtype oid implicit =
    int8 regtype implicit pg_int8_to_oid
    int2 regtype implicit pg_int4_to_oid
    int4 regtype implicit =
    regtype int8 assignment $1
    regtype int4 assignment =
    oid regrole implicit =
    regrole oid implicit =
    int8 regrole implicit pg_int8_to_oid
    int4 regrole implicit =
    regrole int8 assignment $1
    regrole int4 assignment =
    oid regnamespace implicit =
    regnamespace oid implicit =
    int8 regnamespace implicit pg_int8_to_oid
    int4 regnamespace implicit =
    regnamespace int8 assignment $1
    regnamespace int4 assignment =
    oid regprocedure implicit =
    regprocedure oid implicit =
    regproc regprocedure implicit =
    regprocedure regproc implicit =
    oid regoper implicit =
    regoper oid implicit =
    oid regoperator implicit =
    regoperator oid implicit =
    regoper regoperator implicit =
    regoperator regoper implicit =
    oid regcollation implicit =
    regcollation oid implicit =
    oid regconfig implicit =
    regconfig oid implicit =
    int4 regconfig implicit =
    int8 regconfig implicit pg_int8_to_oid
    regconfig int4 assignment =
    oid regdictionary implicit =
    regdictionary oid implicit =
    int4 regdictionary implicit =
    text bpchar implicit pg_rtrim_blanks
    text varchar implicit =
    bpchar text implicit =
    bpchar varchar implicit =
    varchar text implicit =
    varchar bpchar implicit pg_rtrim_blanks
    char text implicit $1
    name text implicit $1
    text char assignment pg_cast_text_char
    name bpchar assignment pg_rtrim_blanks
    bpchar char assignment pg_cast_text_char
    name varchar assignment $1
    varchar char assignment pg_cast_text_char
    char bpchar assignment $1
    char varchar assignment $1
    char int4 explicit pg_cast_char_int4
    int4 char explicit pg_cast_int4_char
    text name implicit pg_cast_text_name
    bpchar name implicit pg_cast_text_name
    varchar name implicit pg_cast_text_name
    date timestamp implicit pg_date_to_timestamp
    date timestamptz implicit pg_date_to_timestamptz
    time interval implicit pg_time_to_interval
    time timetz implicit pg_time_to_timetz
    timetz time assignment pg_timetz_to_time
    timestamp date assignment pg_timestamp_to_date
    timestamp time assignment pg_timestamp_to_time
    timestamp timestamptz implicit pg_timestamp_to_timestamptz
    timestamptz date assignment pg_timestamptz_to_date
    timestamptz time assignment pg_timestamptz_to_time
    timestamptz timetz assignment pg_timestamptz_to_timetz
    timestamptz timestamp assignment pg_timestamptz_to_timestamp
    interval time assignment pg_interval_to_time
    bool text assignment pg_out(16, $1, -1)
    bool bpchar assignment pg_out(16, $1, -1)
    bool varchar assignment pg_out(16, $1, -1)
    bool name assignment substr(pg_out(16, $1, -1), 1, 1)
    pg_node_tree text implicit =
    int2vector int2[] implicit pg_vector_to_array
    oidvector oid[] implicit pg_vector_to_array
    oidvector regtype[] implicit pg_vector_to_array
    int2vector int4[] implicit pg_vector_to_array
    citext text implicit ($1 || '')
    citext varchar implicit ($1 || '')
    citext bpchar assignment pg_rtrim_blanks
    text citext assignment =
    varchar citext assignment =
    bpchar citext assignment =
    cidr inet implicit =
    inet cidr assignment pg_inet_network
    inet text assignment pg_inet_text
    inet varchar assignment pg_inet_text
    inet bpchar assignment pg_inet_text
    inet citext assignment pg_inet_text
    bool citext assignment pg_out(16, $1, -1)
    cidr text assignment pg_inet_text
    macaddr macaddr8 implicit CAST(substr($1, 1, 3) || x'fffe' || substr($1, 4) AS BLOB)
    macaddr8 macaddr implicit pg_macaddr8_to_macaddr
    json jsonb assignment pg_in(3802, $1, -1)
    jsonb json assignment $1
    jsonb bool explicit pg_jsonb_to_bool
    jsonb numeric explicit pg_jsonb_to_numeric
    jsonb int2 explicit pg_jsonb_to_int2
    jsonb int4 explicit pg_jsonb_to_int4
    jsonb int8 explicit pg_jsonb_to_int8
    jsonb float4 explicit pg_jsonb_to_float4
    jsonb float8 explicit pg_jsonb_to_float8
    xid8 int8 implicit $1
    xid8 int4 assignment pg_to_int4
    xid8 numeric assignment pg_int_to_numeric
    xid8 float8 assignment pg_to_float8
    int8 xid8 assignment pg_in(5069, CAST($1 AS TEXT), -1)
    int2 xid8 assignment pg_in(5069, CAST($1 AS TEXT), -1)
    int4 xid8 assignment pg_in(5069, CAST($1 AS TEXT), -1)
    uuid mysql_uuid implicit pg_in(9950, pg_out(2950, $1, -1), -1)
    mysql_uuid uuid implicit pg_in(2950, pg_out(9950, $1, -1), -1)
    """
}
