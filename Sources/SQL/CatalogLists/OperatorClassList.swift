/// Operator classes: oid, name, access method, family, type, type of keys, family's name.
/// Written by tools/catalog.
package enum OperatorClassList {
  package static let text = """
    10000 array_ops btree 397 anyarray 0 array_ops default
    10002 bit_ops btree 423 bit 0 bit_ops default
    10003 bool_ops btree 424 bool 0 bool_ops default
    10004 bpchar_ops btree 426 bpchar 0 bpchar_ops default
    4219 bpchar_pattern_ops btree 2097 bpchar 0 bpchar_pattern_ops
    10006 bytea_ops btree 428 bytea 0 bytea_ops default
    10007 char_ops btree 429 char 0 char_ops default
    10009 cidr_ops btree 1974 inet 0 network_ops
    3122 date_ops btree 434 date 0 datetime_ops default
    10069 enum_ops btree 3522 anyenum 0 enum_ops default
    10012 float4_ops btree 1970 float4 0 float_ops default
    3123 float8_ops btree 1970 float8 0 float_ops default
    10015 inet_ops btree 1974 inet 0 network_ops default
    1979 int2_ops btree 1976 int2 0 integer_ops default
    1978 int4_ops btree 1976 int4 0 integer_ops default
    3124 int8_ops btree 1976 int8 0 integer_ops default
    10022 interval_ops btree 1982 interval 0 interval_ops default
    10088 jsonb_ops btree 4033 jsonb 0 jsonb_ops default
    10026 macaddr8_ops btree 3371 macaddr8 0 macaddr8_ops default
    10024 macaddr_ops btree 1984 macaddr 0 macaddr_ops default
    10047 money_ops btree 2099 money 0 money_ops default
    10080 multirange_ops btree 4199 anymultirange 0 multirange_ops default
    10028 name_ops btree 1994 name 2275 text_ops default
    3125 numeric_ops btree 1988 numeric 0 numeric_ops default
    1981 oid_ops btree 1989 oid 0 oid_ops default
    10032 oidvector_ops btree 1991 oidvector 0 oidvector_ops default
    10067 pg_lsn_ops btree 3253 pg_lsn 0 pg_lsn_ops default
    10076 range_ops btree 3901 anyrange 0 range_ops default
    10036 record_image_ops btree 3194 record 0 record_image_ops
    10034 record_ops btree 2994 record 0 record_ops default
    3126 text_ops btree 1994 text 0 text_ops default
    4217 text_pattern_ops btree 2095 text 0 text_pattern_ops
    10050 tid_ops btree 2789 tid 0 tid_ops default
    10038 time_ops btree 1996 time 0 time_ops default
    3128 timestamp_ops btree 434 timestamp 0 datetime_ops default
    3127 timestamptz_ops btree 434 timestamptz 0 datetime_ops default
    10041 timetz_ops btree 2000 timetz 0 timetz_ops default
    10074 tsquery_ops btree 3683 tsquery 0 tsquery_ops default
    10071 tsvector_ops btree 3626 tsvector 0 tsvector_ops default
    10065 uuid_ops btree 2968 uuid 0 uuid_ops default
    10043 varbit_ops btree 2002 varbit 0 varbit_ops default
    10044 varchar_ops btree 1994 text 0 text_ops
    4218 varchar_pattern_ops btree 2095 text 0 text_pattern_ops
    10053 xid8_ops btree 5067 xid8 0 xid8_ops default
    10059 aclitem_ops hash 2235 aclitem 0 aclitem_ops default
    10001 array_ops hash 627 anyarray 0 array_ops default
    10048 bool_ops hash 2222 bool 0 bool_ops default
    10005 bpchar_ops hash 427 bpchar 0 bpchar_ops default
    10058 bpchar_pattern_ops hash 2231 bpchar 0 bpchar_pattern_ops
    10049 bytea_ops hash 2223 bytea 0 bytea_ops default
    10008 char_ops hash 431 char 0 char_ops default
    10054 cid_ops hash 2226 cid 0 cid_ops default
    10010 cidr_ops hash 1975 inet 0 network_ops
    10011 date_ops hash 435 date 0 date_ops default
    10070 enum_ops hash 3523 anyenum 0 enum_ops default
    10013 float4_ops hash 1971 float4 0 float_ops default
    10014 float8_ops hash 1971 float8 0 float_ops default
    10016 inet_ops hash 1975 inet 0 network_ops default
    10019 int2_ops hash 1977 int2 0 integer_ops default
    10020 int4_ops hash 1977 int4 0 integer_ops default
    10021 int8_ops hash 1977 int8 0 integer_ops default
    10023 interval_ops hash 1983 interval 0 interval_ops default
    10089 jsonb_ops hash 4034 jsonb 0 jsonb_ops default
    10027 macaddr8_ops hash 3372 macaddr8 0 macaddr8_ops default
    10025 macaddr_ops hash 1985 macaddr 0 macaddr_ops default
    10081 multirange_ops hash 4225 anymultirange 0 multirange_ops default
    10029 name_ops hash 1995 name 0 text_ops default
    10030 numeric_ops hash 1998 numeric 0 numeric_ops default
    10031 oid_ops hash 1990 oid 0 oid_ops default
    10033 oidvector_ops hash 1992 oidvector 0 oidvector_ops default
    10068 pg_lsn_ops hash 3254 pg_lsn 0 pg_lsn_ops default
    10077 range_ops hash 3903 anyrange 0 range_ops default
    10035 record_ops hash 6194 record 0 record_ops default
    10037 text_ops hash 1995 text 0 text_ops default
    10056 text_pattern_ops hash 2229 text 0 text_pattern_ops
    10055 tid_ops hash 2227 tid 0 tid_ops default
    10039 time_ops hash 1997 time 0 time_ops default
    10046 timestamp_ops hash 2040 timestamp 0 timestamp_ops default
    10040 timestamptz_ops hash 1999 timestamptz 0 timestamptz_ops default
    10042 timetz_ops hash 2001 timetz 0 timetz_ops default
    10066 uuid_ops hash 2969 uuid 0 uuid_ops default
    10045 varchar_ops hash 1995 text 0 text_ops
    10057 varchar_pattern_ops hash 2229 text 0 text_pattern_ops
    10052 xid8_ops hash 5032 xid8 0 xid8_ops default
    10051 xid_ops hash 2225 xid 0 xid_ops default
    10060 box_ops gist 2593 box 0 box_ops default
    10063 circle_ops gist 2595 circle 603 circle_ops default
    10017 inet_ops gist 3550 inet 0 network_ops
    10082 multirange_ops gist 6158 anymultirange 3831 multirange_ops default
    10061 point_ops gist 1029 point 603 point_ops default
    10062 poly_ops gist 2594 polygon 603 poly_ops default
    10078 range_ops gist 3919 anyrange 0 range_ops default
    10075 tsquery_ops gist 3702 tsquery 20 tsquery_ops default
    10072 tsvector_ops gist 3655 tsvector 3642 tsvector_ops default
    10064 array_ops gin 2745 anyarray 2283 array_ops default
    10090 jsonb_ops gin 4036 jsonb 25 jsonb_ops default
    10091 jsonb_path_ops gin 4037 jsonb 23 jsonb_path_ops
    10073 tsvector_ops gin 3659 tsvector 25 tsvector_ops default
    10151 bit_minmax_ops brin 4079 bit 1560 bit_minmax_ops default
    10163 box_inclusion_ops brin 4104 box 603 box_inclusion_ops default
    10132 bpchar_bloom_ops brin 4586 bpchar 1042 bpchar_bloom_ops
    10131 bpchar_minmax_ops brin 4076 bpchar 1042 bpchar_minmax_ops default
    10093 bytea_bloom_ops brin 4578 bytea 17 bytea_bloom_ops
    10092 bytea_minmax_ops brin 4064 bytea 17 bytea_minmax_ops default
    10095 char_bloom_ops brin 4577 char 18 char_bloom_ops
    10094 char_minmax_ops brin 4062 char 18 char_minmax_ops default
    10138 date_bloom_ops brin 4576 date 1082 datetime_bloom_ops
    10137 date_minmax_multi_ops brin 4605 date 1082 datetime_minmax_multi_ops
    10136 date_minmax_ops brin 4059 date 1082 datetime_minmax_ops default
    10117 float4_bloom_ops brin 4582 float4 700 float_bloom_ops
    10116 float4_minmax_multi_ops brin 4608 float4 700 float_minmax_multi_ops
    10115 float4_minmax_ops brin 4070 float4 700 float_minmax_ops default
    10120 float8_bloom_ops brin 4582 float8 701 float_bloom_ops
    10119 float8_minmax_multi_ops brin 4608 float8 701 float_minmax_multi_ops
    10118 float8_minmax_ops brin 4070 float8 701 float_minmax_ops default
    10129 inet_bloom_ops brin 4585 inet 869 network_bloom_ops
    10130 inet_inclusion_ops brin 4102 inet 869 network_inclusion_ops default
    10128 inet_minmax_multi_ops brin 4611 inet 869 network_minmax_multi_ops
    10127 inet_minmax_ops brin 4075 inet 869 network_minmax_ops
    10103 int2_bloom_ops brin 4572 int2 21 integer_bloom_ops
    10102 int2_minmax_multi_ops brin 4602 int2 21 integer_minmax_multi_ops
    10101 int2_minmax_ops brin 4054 int2 21 integer_minmax_ops default
    10106 int4_bloom_ops brin 4572 int4 23 integer_bloom_ops
    10105 int4_minmax_multi_ops brin 4602 int4 23 integer_minmax_multi_ops
    10104 int4_minmax_ops brin 4054 int4 23 integer_minmax_ops default
    10100 int8_bloom_ops brin 4572 int8 20 integer_bloom_ops
    10099 int8_minmax_multi_ops brin 4602 int8 20 integer_minmax_multi_ops
    10098 int8_minmax_ops brin 4054 int8 20 integer_minmax_ops default
    10147 interval_bloom_ops brin 4588 interval 1186 interval_bloom_ops
    10146 interval_minmax_multi_ops brin 4613 interval 1186 interval_minmax_multi_ops
    10145 interval_minmax_ops brin 4078 interval 1186 interval_minmax_ops default
    10126 macaddr8_bloom_ops brin 4584 macaddr8 774 macaddr8_bloom_ops
    10125 macaddr8_minmax_multi_ops brin 4610 macaddr8 774 macaddr8_minmax_multi_ops
    10124 macaddr8_minmax_ops brin 4109 macaddr8 774 macaddr8_minmax_ops default
    10123 macaddr_bloom_ops brin 4583 macaddr 829 macaddr_bloom_ops
    10122 macaddr_minmax_multi_ops brin 4609 macaddr 829 macaddr_minmax_multi_ops
    10121 macaddr_minmax_ops brin 4074 macaddr 829 macaddr_minmax_ops default
    10097 name_bloom_ops brin 4579 name 19 name_bloom_ops
    10096 name_minmax_ops brin 4065 name 19 name_minmax_ops default
    10155 numeric_bloom_ops brin 4574 numeric 1700 numeric_bloom_ops
    10154 numeric_minmax_multi_ops brin 4603 numeric 1700 numeric_minmax_multi_ops
    10153 numeric_minmax_ops brin 4055 numeric 1700 numeric_minmax_ops default
    10111 oid_bloom_ops brin 4580 oid 26 oid_bloom_ops
    10110 oid_minmax_multi_ops brin 4606 oid 26 oid_minmax_multi_ops
    10109 oid_minmax_ops brin 4068 oid 26 oid_minmax_ops default
    10162 pg_lsn_bloom_ops brin 4590 pg_lsn 3220 pg_lsn_bloom_ops
    10161 pg_lsn_minmax_multi_ops brin 4615 pg_lsn 3220 pg_lsn_minmax_multi_ops
    10160 pg_lsn_minmax_ops brin 4082 pg_lsn 3220 pg_lsn_minmax_ops default
    10159 range_inclusion_ops brin 4103 anyrange 3831 range_inclusion_ops default
    10108 text_bloom_ops brin 4573 text 25 text_bloom_ops
    10107 text_minmax_ops brin 4056 text 25 text_minmax_ops default
    10113 tid_bloom_ops brin 4581 tid 27 tid_bloom_ops
    10114 tid_minmax_multi_ops brin 4607 tid 27 tid_minmax_multi_ops
    10112 tid_minmax_ops brin 4069 tid 27 tid_minmax_ops default
    10135 time_bloom_ops brin 4587 time 1083 time_bloom_ops
    10134 time_minmax_multi_ops brin 4612 time 1083 time_minmax_multi_ops
    10133 time_minmax_ops brin 4077 time 1083 time_minmax_ops default
    10141 timestamp_bloom_ops brin 4576 timestamp 1114 datetime_bloom_ops
    10140 timestamp_minmax_multi_ops brin 4605 timestamp 1114 datetime_minmax_multi_ops
    10139 timestamp_minmax_ops brin 4059 timestamp 1114 datetime_minmax_ops default
    10144 timestamptz_bloom_ops brin 4576 timestamptz 1184 datetime_bloom_ops
    10143 timestamptz_minmax_multi_ops brin 4605 timestamptz 1184 datetime_minmax_multi_ops
    10142 timestamptz_minmax_ops brin 4059 timestamptz 1184 datetime_minmax_ops default
    10150 timetz_bloom_ops brin 4575 timetz 1266 timetz_bloom_ops
    10149 timetz_minmax_multi_ops brin 4604 timetz 1266 timetz_minmax_multi_ops
    10148 timetz_minmax_ops brin 4058 timetz 1266 timetz_minmax_ops default
    10158 uuid_bloom_ops brin 4589 uuid 2950 uuid_bloom_ops
    10157 uuid_minmax_multi_ops brin 4614 uuid 2950 uuid_minmax_multi_ops
    10156 uuid_minmax_ops brin 4081 uuid 2950 uuid_minmax_ops default
    10152 varbit_minmax_ops brin 4080 varbit 1562 varbit_minmax_ops default
    10083 box_ops spgist 5000 box 0 box_ops default
    10018 inet_ops spgist 3794 inet 0 network_ops default
    10085 kd_point_ops spgist 4016 point 0 kd_point_ops
    10087 poly_ops spgist 5008 polygon 603 poly_ops default
    10084 quad_point_ops spgist 4015 point 0 quad_point_ops default
    10079 range_ops spgist 3474 anyrange 0 range_ops default
    10086 text_ops spgist 4017 text 0 text_ops default
    """
}
