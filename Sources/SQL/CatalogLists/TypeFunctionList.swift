/// Input, output, receive, send and modifier functions of types, as `oid:name:arguments`.
/// Written by tools/catalog.
package enum TypeFunctionList {
  package static let text = """
    bool 1242:boolin:1 1243:boolout:1 2436:boolrecv:1 2437:boolsend:1 - -
    bytea 1244:byteain:1 31:byteaout:1 2412:bytearecv:1 2413:byteasend:1 - -
    char 1245:charin:1 33:charout:1 2434:charrecv:1 2435:charsend:1 - -
    name 34:namein:1 35:nameout:1 2422:namerecv:1 2423:namesend:1 - -
    int8 460:int8in:1 461:int8out:1 2408:int8recv:1 2409:int8send:1 - -
    int2 38:int2in:1 39:int2out:1 2404:int2recv:1 2405:int2send:1 - -
    int2vector 40:int2vectorin:1 41:int2vectorout:1 2410:int2vectorrecv:1 2411:int2vectorsend:1 - -
    int4 42:int4in:1 43:int4out:1 2406:int4recv:1 2407:int4send:1 - -
    regproc 44:regprocin:1 45:regprocout:1 2444:regprocrecv:1 2445:regprocsend:1 - -
    text 46:textin:1 47:textout:1 2414:textrecv:1 2415:textsend:1 - -
    oid 1798:oidin:1 1799:oidout:1 2418:oidrecv:1 2419:oidsend:1 - -
    tid 48:tidin:1 49:tidout:1 2438:tidrecv:1 2439:tidsend:1 - -
    xid 50:xidin:1 51:xidout:1 2440:xidrecv:1 2441:xidsend:1 - -
    cid 52:cidin:1 53:cidout:1 2442:cidrecv:1 2443:cidsend:1 - -
    oidvector 54:oidvectorin:1 55:oidvectorout:1 2420:oidvectorrecv:1 2421:oidvectorsend:1 - -
    pg_ddl_command 86:pg_ddl_command_in:1 87:pg_ddl_command_out:1 88:pg_ddl_command_recv:1 90:pg_ddl_command_send:1 - \
    -
    json 321:json_in:1 322:json_out:1 323:json_recv:1 324:json_send:1 - -
    xml 2893:xml_in:1 2894:xml_out:1 2898:xml_recv:1 2899:xml_send:1 - -
    pg_node_tree 195:pg_node_tree_in:1 196:pg_node_tree_out:1 197:pg_node_tree_recv:1 198:pg_node_tree_send:1 - -
    table_am_handler 267:table_am_handler_in:1 268:table_am_handler_out:1 - - - -
    index_am_handler 326:index_am_handler_in:1 327:index_am_handler_out:1 - - - -
    point 117:point_in:1 118:point_out:1 2428:point_recv:1 2429:point_send:1 - -
    lseg 119:lseg_in:1 120:lseg_out:1 2480:lseg_recv:1 2481:lseg_send:1 - -
    path 121:path_in:1 122:path_out:1 2482:path_recv:1 2483:path_send:1 - -
    box 123:box_in:1 124:box_out:1 2484:box_recv:1 2485:box_send:1 - -
    polygon 347:poly_in:1 348:poly_out:1 2486:poly_recv:1 2487:poly_send:1 - -
    line 1490:line_in:1 1491:line_out:1 2488:line_recv:1 2489:line_send:1 - -
    cidr 1267:cidr_in:1 1427:cidr_out:1 2498:cidr_recv:1 2499:cidr_send:1 - -
    float4 200:float4in:1 201:float4out:1 2424:float4recv:1 2425:float4send:1 - -
    float8 214:float8in:1 215:float8out:1 2426:float8recv:1 2427:float8send:1 - -
    unknown 109:unknownin:1 110:unknownout:1 2416:unknownrecv:1 2417:unknownsend:1 - -
    circle 1450:circle_in:1 1451:circle_out:1 2490:circle_recv:1 2491:circle_send:1 - -
    macaddr8 4110:macaddr8_in:1 4111:macaddr8_out:1 3446:macaddr8_recv:1 3447:macaddr8_send:1 - -
    money 886:cash_in:1 887:cash_out:1 2492:cash_recv:1 2493:cash_send:1 - -
    macaddr 436:macaddr_in:1 437:macaddr_out:1 2494:macaddr_recv:1 2495:macaddr_send:1 - -
    inet 910:inet_in:1 911:inet_out:1 2496:inet_recv:1 2497:inet_send:1 - -
    _text 750:array_in:3 751:array_out:1 2400:array_recv:3 2401:array_send:1 - -
    aclitem 1031:aclitemin:1 1032:aclitemout:1 - - - -
    bpchar 1044:bpcharin:3 1045:bpcharout:1 2430:bpcharrecv:3 2431:bpcharsend:1 2913:bpchartypmodin:1 \
    2914:bpchartypmodout:1
    varchar 1046:varcharin:3 1047:varcharout:1 2432:varcharrecv:3 2433:varcharsend:1 2915:varchartypmodin:1 \
    2916:varchartypmodout:1
    date 1084:date_in:1 1085:date_out:1 2468:date_recv:1 2469:date_send:1 - -
    time 1143:time_in:3 1144:time_out:1 2470:time_recv:3 2471:time_send:1 2909:timetypmodin:1 2910:timetypmodout:1
    timestamp 1312:timestamp_in:3 1313:timestamp_out:1 2474:timestamp_recv:3 2475:timestamp_send:1 \
    2905:timestamptypmodin:1 2906:timestamptypmodout:1
    timestamptz 1150:timestamptz_in:3 1151:timestamptz_out:1 2476:timestamptz_recv:3 2477:timestamptz_send:1 \
    2907:timestamptztypmodin:1 2908:timestamptztypmodout:1
    interval 1160:interval_in:3 1161:interval_out:1 2478:interval_recv:3 2479:interval_send:1 2903:intervaltypmodin:1 \
    2904:intervaltypmodout:1
    timetz 1350:timetz_in:3 1351:timetz_out:1 2472:timetz_recv:3 2473:timetz_send:1 2911:timetztypmodin:1 \
    2912:timetztypmodout:1
    bit 1564:bit_in:3 1565:bit_out:1 2456:bit_recv:3 2457:bit_send:1 2919:bittypmodin:1 2920:bittypmodout:1
    varbit 1579:varbit_in:3 1580:varbit_out:1 2458:varbit_recv:3 2459:varbit_send:1 2902:varbittypmodin:1 \
    2921:varbittypmodout:1
    numeric 1701:numeric_in:3 1702:numeric_out:1 2460:numeric_recv:3 2461:numeric_send:1 2917:numerictypmodin:1 \
    2918:numerictypmodout:1
    refcursor 46:textin:1 47:textout:1 2414:textrecv:1 2415:textsend:1 - -
    regprocedure 2212:regprocedurein:1 2213:regprocedureout:1 2446:regprocedurerecv:1 2447:regproceduresend:1 - -
    regoper 2214:regoperin:1 2215:regoperout:1 2448:regoperrecv:1 2449:regopersend:1 - -
    regoperator 2216:regoperatorin:1 2217:regoperatorout:1 2450:regoperatorrecv:1 2451:regoperatorsend:1 - -
    regclass 2218:regclassin:1 2219:regclassout:1 2452:regclassrecv:1 2453:regclasssend:1 - -
    regtype 2220:regtypein:1 2221:regtypeout:1 2454:regtyperecv:1 2455:regtypesend:1 - -
    record 2290:record_in:3 2291:record_out:1 2402:record_recv:3 2403:record_send:1 - -
    cstring 2292:cstring_in:1 2293:cstring_out:1 2500:cstring_recv:1 2501:cstring_send:1 - -
    any 2294:any_in:1 2295:any_out:1 - - - -
    anyarray 2296:anyarray_in:1 2297:anyarray_out:1 2502:anyarray_recv:1 2503:anyarray_send:1 - -
    void 2298:void_in:1 2299:void_out:1 3120:void_recv:1 3121:void_send:1 - -
    trigger 2300:trigger_in:1 2301:trigger_out:1 - - - -
    language_handler 2302:language_handler_in:1 2303:language_handler_out:1 - - - -
    internal 2304:internal_in:1 2305:internal_out:1 - - - -
    anyelement 2312:anyelement_in:1 2313:anyelement_out:1 - - - -
    anynonarray 2777:anynonarray_in:1 2778:anynonarray_out:1 - - - -
    uuid 2952:uuid_in:1 2953:uuid_out:1 2961:uuid_recv:1 2962:uuid_send:1 - -
    txid_snapshot 2939:txid_snapshot_in:1 2940:txid_snapshot_out:1 2941:txid_snapshot_recv:1 \
    2942:txid_snapshot_send:1 - -
    fdw_handler 3116:fdw_handler_in:1 3117:fdw_handler_out:1 - - - -
    pg_lsn 3229:pg_lsn_in:1 3230:pg_lsn_out:1 3238:pg_lsn_recv:1 3239:pg_lsn_send:1 - -
    tsm_handler 3311:tsm_handler_in:1 3312:tsm_handler_out:1 - - - -
    pg_ndistinct 3355:pg_ndistinct_in:1 3356:pg_ndistinct_out:1 3357:pg_ndistinct_recv:1 3358:pg_ndistinct_send:1 - -
    pg_dependencies 3404:pg_dependencies_in:1 3405:pg_dependencies_out:1 3406:pg_dependencies_recv:1 \
    3407:pg_dependencies_send:1 - -
    anyenum 3504:anyenum_in:1 3505:anyenum_out:1 - - - -
    tsvector 3610:tsvectorin:1 3611:tsvectorout:1 3639:tsvectorrecv:1 3638:tsvectorsend:1 - -
    tsquery 3612:tsqueryin:1 3613:tsqueryout:1 3641:tsqueryrecv:1 3640:tsquerysend:1 - -
    gtsvector 3646:gtsvectorin:1 3647:gtsvectorout:1 - - - -
    regconfig 3736:regconfigin:1 3737:regconfigout:1 3738:regconfigrecv:1 3739:regconfigsend:1 - -
    regdictionary 3771:regdictionaryin:1 3772:regdictionaryout:1 3773:regdictionaryrecv:1 3774:regdictionarysend:1 - \
    -
    jsonb 3806:jsonb_in:1 3804:jsonb_out:1 3805:jsonb_recv:1 3803:jsonb_send:1 - -
    anyrange 3832:anyrange_in:3 3833:anyrange_out:1 - - - -
    event_trigger 3594:event_trigger_in:1 3595:event_trigger_out:1 - - - -
    int4range 3834:range_in:3 3835:range_out:1 3836:range_recv:3 3837:range_send:1 - -
    numrange 3834:range_in:3 3835:range_out:1 3836:range_recv:3 3837:range_send:1 - -
    tsrange 3834:range_in:3 3835:range_out:1 3836:range_recv:3 3837:range_send:1 - -
    tstzrange 3834:range_in:3 3835:range_out:1 3836:range_recv:3 3837:range_send:1 - -
    daterange 3834:range_in:3 3835:range_out:1 3836:range_recv:3 3837:range_send:1 - -
    int8range 3834:range_in:3 3835:range_out:1 3836:range_recv:3 3837:range_send:1 - -
    jsonpath 4001:jsonpath_in:1 4003:jsonpath_out:1 4002:jsonpath_recv:1 4004:jsonpath_send:1 - -
    regnamespace 4084:regnamespacein:1 4085:regnamespaceout:1 4087:regnamespacerecv:1 4088:regnamespacesend:1 - -
    regrole 4098:regrolein:1 4092:regroleout:1 4094:regrolerecv:1 4095:regrolesend:1 - -
    regcollation 4193:regcollationin:1 4194:regcollationout:1 4196:regcollationrecv:1 4197:regcollationsend:1 - -
    int4multirange 4231:multirange_in:3 4232:multirange_out:1 4233:multirange_recv:3 4234:multirange_send:1 - -
    nummultirange 4231:multirange_in:3 4232:multirange_out:1 4233:multirange_recv:3 4234:multirange_send:1 - -
    tsmultirange 4231:multirange_in:3 4232:multirange_out:1 4233:multirange_recv:3 4234:multirange_send:1 - -
    tstzmultirange 4231:multirange_in:3 4232:multirange_out:1 4233:multirange_recv:3 4234:multirange_send:1 - -
    datemultirange 4231:multirange_in:3 4232:multirange_out:1 4233:multirange_recv:3 4234:multirange_send:1 - -
    int8multirange 4231:multirange_in:3 4232:multirange_out:1 4233:multirange_recv:3 4234:multirange_send:1 - -
    anymultirange 4229:anymultirange_in:3 4230:anymultirange_out:1 - - - -
    anycompatiblemultirange 4226:anycompatiblemultirange_in:3 4227:anycompatiblemultirange_out:1 - - - -
    pg_brin_bloom_summary 4596:brin_bloom_summary_in:1 4597:brin_bloom_summary_out:1 4598:brin_bloom_summary_recv:1 \
    4599:brin_bloom_summary_send:1 - -
    pg_brin_minmax_multi_summary 4638:brin_minmax_multi_summary_in:1 4639:brin_minmax_multi_summary_out:1 \
    4640:brin_minmax_multi_summary_recv:1 4641:brin_minmax_multi_summary_send:1 - -
    pg_mcv_list 5018:pg_mcv_list_in:1 5019:pg_mcv_list_out:1 5020:pg_mcv_list_recv:1 5021:pg_mcv_list_send:1 - -
    pg_snapshot 5055:pg_snapshot_in:1 5056:pg_snapshot_out:1 5057:pg_snapshot_recv:1 5058:pg_snapshot_send:1 - -
    xid8 5070:xid8in:1 5081:xid8out:1 5082:xid8recv:1 5083:xid8send:1 - -
    anycompatible 5086:anycompatible_in:1 5087:anycompatible_out:1 - - - -
    anycompatiblearray 5088:anycompatiblearray_in:1 5089:anycompatiblearray_out:1 5090:anycompatiblearray_recv:1 \
    5091:anycompatiblearray_send:1 - -
    anycompatiblenonarray 5092:anycompatiblenonarray_in:1 5093:anycompatiblenonarray_out:1 - - - -
    anycompatiblerange 5094:anycompatiblerange_in:3 5095:anycompatiblerange_out:1 - - - -
    """
}
