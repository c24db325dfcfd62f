import { expect, test } from 'vitest'
import { FunctionCatalog } from '../functions/catalog.ts'
import { decimalType, INTEGER, mapType, structType } from '../types/sql-type.ts'
import { formatValue } from '../types/text.ts'
import { bindAs } from './bind.ts'
import { compileStrict } from './compile.ts'
import { checkTypeSize } from './operator-types.ts'
import { Evaluator, parseExpression, readTable } from './testing/evaluate.ts'
import { describeOutcome } from './testing/outcome.ts'

const functions = new FunctionCatalog()
const evaluator = new Evaluator(functions)
const COLUMNS = {
  I: '3',
  N: 'CAST(NULL AS INT)',
  S: "'2020'",
  D: 'FROM_DAYS(1)',
  T: 'FROM_UNIXTIME(1)',
  Y: "TO_BYTES('a', 'utf8')",
  A: 'ARRAY[1, NULL]',
  M: "MAP('k' := 1)",
  R: 'STRUCT(city := 1)',
  ROWTIME: '1577836800000',
}

test.each(
  readTable(`
  nope ==> unknown-column at 1: The column NOPE does not exist.
  i->x ==> type-mismatch at 2: -> needs a STRUCT, but found I (INTEGER).
  m->value ==> type-mismatch at 2: -> needs a STRUCT, but found M (MAP<STRING, INTEGER>). Read the value of a map with map['key'].
  r->citi ==> unknown-field at 2: R has no field CITI. Did you mean CITY?
  r->other ==> unknown-field at 2: R has no field OTHER. Its type is STRUCT<\`CITY\` INTEGER>.
  (NULL)->x ==> untyped-null at 2: NULL cannot be the left side of ->. Give NULL a type, as in CAST(NULL AS STRING).
  i[1] ==> type-mismatch at 2: [] needs an ARRAY or a MAP, but found I (INTEGER).
  a[s] ==> type-mismatch at 3: The index of an array must be an integer, but found S (STRING).
  a[NULL] ==> type-mismatch at 3: The index of an array must be an integer, but found NULL.
  m[i] ==> type-mismatch at 3: Expected a value of type STRING, but found INTEGER. Convert it with CAST(... AS STRING).
  -s ==> type-mismatch at 1: The sign - needs a number, but found S (STRING).
  -NULL ==> untyped-null at 2: NULL cannot be an operand of -. Give NULL a type, as in CAST(NULL AS STRING).
  NOT i ==> type-mismatch at 5: NOT needs a BOOLEAN, but found I (INTEGER).
  s - s ==> type-mismatch at 3: - cannot combine S (STRING) and S (STRING). Convert an operand with CAST.
  s + i ==> type-mismatch at 3: + cannot combine S (STRING) and I (INTEGER). Convert an operand with CAST.
  i + s ==> type-mismatch at 3: + cannot combine I (INTEGER) and S (STRING). Convert an operand with CAST.
  t + 1 ==> type-mismatch at 3: + cannot combine T (TIMESTAMP) and 1 (INTEGER). Use TIMESTAMPADD, TIMESTAMPSUB or UNIX_TIMESTAMP.
  1 - t ==> type-mismatch at 3: - cannot combine 1 (INTEGER) and T (TIMESTAMP). Use TIMESTAMPADD, TIMESTAMPSUB or UNIX_TIMESTAMP.
  i = NULL ==> untyped-null at 5: A value cannot be compared with NULL by =. Use IS NULL or IS NOT NULL.
  NULL = i ==> untyped-null at 1: A value cannot be compared with NULL by =. Use IS NULL or IS NOT NULL.
  i = s ==> type-mismatch at 3: I (INTEGER) cannot be compared with S (STRING) by =. Convert one side with CAST.
  t = i ==> type-mismatch at 3: T (TIMESTAMP) cannot be compared with I (INTEGER) by =. Convert one side with CAST.
  i = d ==> type-mismatch at 3: I (INTEGER) cannot be compared with D (DATE) by =. Convert one side with CAST.
  TRUE <= FALSE ==> type-mismatch at 6: TRUE (BOOLEAN) cannot be compared with FALSE (BOOLEAN) by <=. BOOLEAN values have no order.
  m BETWEEN m AND m ==> type-mismatch at 3: M (MAP<STRING, INTEGER>) cannot be compared with M (MAP<STRING, INTEGER>) by BETWEEN. MAP values have no order.
  i BETWEEN 1 AND s ==> type-mismatch at 3: I (INTEGER) cannot be compared with S (STRING) by BETWEEN. Convert one side with CAST.
  ROWTIME > 'x' ==> type-mismatch at 11: 'x' is not a valid TIMESTAMP. The form is yyyy-MM-ddTHH:mm:ss.SSS, optionally with Z or an offset such as +0200.
  d > 'x' ==> type-mismatch at 5: 'x' is not a valid DATE. The form is yyyy-MM-dd.
  ARRAY[] ==> untyped-null at 1: The elements of an ARRAY have no type, because there are none. Write at least one.
  ARRAY[NULL] ==> untyped-null at 1: The elements of an ARRAY have no type, because all are NULL. Give NULL a type, as in CAST(NULL AS STRING).
  ARRAY[1, 'x'] ==> type-mismatch at 10: 'x' is not a valid INTEGER.
  ARRAY[TRUE, 'x'] ==> type-mismatch at 13: 'x' is not a valid BOOLEAN.
  ARRAY[TRUE, 1] ==> type-mismatch at 13: The elements of an ARRAY must have one type, but 1 (INTEGER) follows BOOLEAN. Convert it with CAST.
  ARRAY[1, TRUE] ==> type-mismatch at 10: The elements of an ARRAY must have one type, but TRUE (BOOLEAN) follows INTEGER. Convert it with CAST.
  ARRAY[y, 'x'] ==> type-mismatch at 10: The elements of an ARRAY must have one type, but 'x' (STRING) follows BYTES. Convert it with CAST.
  ARRAY[1, CAST(NULL AS STRING)] ==> type-mismatch at 10: The elements of an ARRAY must have one type, but CAST(NULL AS STRING) (STRING) follows INTEGER. Convert it with CAST.
  ARRAY[1, ARRAY[1]] ==> type-mismatch at 10: The elements of an ARRAY must have one type, but ARRAY[1] (ARRAY<INTEGER>) follows INTEGER. Convert it with CAST.
  ARRAY[a, ARRAY[s, s]] ==> type-mismatch at 10: The elements of an ARRAY must have one type, but ARRAY[S, S] (ARRAY<STRING>) follows ARRAY<INTEGER>. Convert it with CAST.
  ARRAY[m, MAP(i := 1)] ==> type-mismatch at 10: The elements of an ARRAY must have one type, but MAP(I := 1) (MAP<INTEGER, INTEGER>) follows MAP<STRING, INTEGER>. Convert it with CAST.
  ARRAY[m, MAP(s := s)] ==> type-mismatch at 10: The elements of an ARRAY must have one type, but MAP(S := S) (MAP<STRING, STRING>) follows MAP<STRING, INTEGER>. Convert it with CAST.
  ARRAY[r, STRUCT(city := s)] ==> type-mismatch at 10: The elements of an ARRAY must have one type, but STRUCT(CITY := S) (STRUCT<\`CITY\` STRING>) follows STRUCT<\`CITY\` INTEGER>. Convert it with CAST.
  s LIKE 'a' ESCAPE 'ab' ==> syntax at 19: Expected a single escape character, but found 'ab'.
  s LIKE 1 ==> type-mismatch at 8: LIKE needs a STRING, but found 1 (INTEGER).
  CASE WHEN TRUE THEN NULL END ==> untyped-null at 1: All results of this CASE are NULL. Give NULL a type, as in CAST(NULL AS STRING).
  CASE WHEN TRUE THEN a ELSE m END ==> type-mismatch at 28: The results of CASE must have one type, but M (MAP<STRING, INTEGER>) follows ARRAY<INTEGER>. Convert it with CAST.
  CAST(y AS STRING) ==> invalid-cast at 1: Y (BYTES) cannot be cast to STRING. Use FROM_BYTES(bytes, 'utf8').
  CAST(i AS DATE) ==> invalid-cast at 1: I (INTEGER) cannot be cast to DATE. Use FROM_DAYS(days).
  CAST(d AS TIME) ==> invalid-cast at 1: D (DATE) cannot be cast to TIME.
  CAST(t AS BIGINT) ==> invalid-cast at 1: T (TIMESTAMP) cannot be cast to BIGINT. Use UNIX_TIMESTAMP(timestamp).
  CAST(TRUE AS DATE) ==> invalid-cast at 1: TRUE (BOOLEAN) cannot be cast to DATE.
  CAST(s AS ARRAY<INT>) ==> invalid-cast at 1: S (STRING) cannot be cast to ARRAY<INTEGER>.
  CAST(a AS ARRAY<DATE>) ==> invalid-cast at 1: A (ARRAY<INTEGER>) cannot be cast to ARRAY<DATE>.
  CAST(m AS MAP<STRING, DATE>) ==> invalid-cast at 1: M (MAP<STRING, INTEGER>) cannot be cast to MAP<STRING, DATE>.
  CAST(MAP(1 := 1) AS MAP<DATE, INT>) ==> invalid-cast at 1: MAP(1 := 1) (MAP<INTEGER, INTEGER>) cannot be cast to MAP<DATE, INTEGER>.
  CAST(r AS STRUCT<city DATE>) ==> invalid-cast at 1: R (STRUCT<\`CITY\` INTEGER>) cannot be cast to STRUCT<\`CITY\` DATE>.
  STRUCT(x := 1, x := 2) ==> duplicate-name at 1: This STRUCT has two fields named X.
  STRUCT(x := NULL) ==> untyped-null at 13: NULL cannot be a field of a STRUCT. Give NULL a type, as in CAST(NULL AS STRING).
  1 + SUM(i) ==> invalid-aggregate at 5: The aggregate SUM is not allowed here. Use it in the SELECT or HAVING of a query with GROUP BY, and not inside another aggregate.
  EXPLODE(a) ==> invalid-table-function at 1: The table function EXPLODE is not allowed here. Use it in the SELECT of a stream, and not inside another table function.
  UCAZE(s) ==> unknown-function at 1: The function UCAZE does not exist. Did you mean UCASE?
  NO_SUCH_THING() ==> unknown-function at 1: The function NO_SUCH_THING does not exist. SHOW FUNCTIONS lists the functions.
  UCASE(NULL, a, x => x, (x, z) => x) ==> invalid-arguments at 1: UCASE does not accept the arguments (NULL, ARRAY<INTEGER>, lambda with 1 parameter, lambda with 2 parameters). Use UCASE(text STRING).
  DATEADD(DAYS, 1) ==> invalid-arguments at 1: DATEADD does not accept the arguments (UNIT, INTEGER). Use DATEADD(unit UNIT, count BIGINT, date DATE).
  DATEADD(1, 1, d) ==> invalid-arguments at 1: DATEADD does not accept the arguments (INTEGER, INTEGER, DATE). Use DATEADD(unit UNIT, count BIGINT, date DATE).
  FILTER(a, NULL) ==> invalid-arguments at 1: FILTER does not accept the arguments (ARRAY<INTEGER>, NULL). Use FILTER(array ARRAY<T>, condition (T) => BOOLEAN) or FILTER(map MAP<K, V>, condition (K, V) => BOOLEAN).
  FILTER(a, (x, z) => TRUE) ==> invalid-arguments at 1: FILTER does not accept the arguments (ARRAY<INTEGER>, lambda with 2 parameters). Use FILTER(array ARRAY<T>, condition (T) => BOOLEAN) or FILTER(map MAP<K, V>, condition (K, V) => BOOLEAN).
  FILTER(m, (x, x) => TRUE) ==> duplicate-name at 11: The parameters of a lambda must have different names.
  REDUCE(a, 0.5, (x, z) => 0.25) ==> invalid-arguments at 1: The lambda of REDUCE must return DECIMAL(2, 1), but it returns DECIMAL(3, 2). Add a CAST, so that the types are the same.
  TRANSFORM(a, x => NULL) ==> ambiguous-call at 1: The types in TRANSFORM(ARRAY<INTEGER>, lambda with 1 parameter) are ambiguous. Give NULL a type, as in CAST(NULL AS STRING).
  COALESCE() ==> invalid-arguments at 1: COALESCE does not accept the arguments (). Use COALESCE(first T, others T...).
  COALESCE(NULL) ==> ambiguous-call at 1: The types in COALESCE(NULL) are ambiguous. Give NULL a type, as in CAST(NULL AS STRING).
  MAP_KEYS(NULL) ==> ambiguous-call at 1: The types in MAP_KEYS(NULL) are ambiguous. Give NULL a type, as in CAST(NULL AS STRING).
  ARRAY_MAX(ARRAY[a]) ==> invalid-arguments at 1: ARRAY_MAX does not accept the arguments (ARRAY<ARRAY<INTEGER>>). Use ARRAY_MAX(array ARRAY<SORTABLE>).
  LEAST(1, NULL, 1.5) ==> ambiguous-call at 1: The result type of LEAST(INTEGER, DECIMAL(2, 1)) is ambiguous. Cast the arguments to one type.
  UNIX_DATE('x') ==> type-mismatch at 11: 'x' is not a valid DATE. The form is yyyy-MM-dd.
  CAST(1 AS DECIMAL(1000, 0)) + 1 ==> limit-exceeded at 29: This DECIMAL would have 1001 digits, and the limit is 1000. Cast a part of the expression to a smaller DECIMAL.
  ARRAY[CAST(1 AS DECIMAL(1000, 0)), 0.5] ==> limit-exceeded at 1: This DECIMAL would have 1001 digits, and the limit is 1000. Cast a part of the expression to a smaller DECIMAL.
`),
)('rejects %s', async (sql, expected) => {
  expect(await describeOutcome(() => evaluator.typeOf(sql, COLUMNS))).toBe(expected)
})

test.each(
  readTable(`
  -9223372036854775808 ==> BIGINT | -9223372036854775808
  ARRAY[1, '-9223372036854775809'] ==> ARRAY<DECIMAL(19, 0)> | [1, -9223372036854775809]
  ARRAY[1, '9223372036854775808'] ==> ARRAY<DECIMAL(19, 0)> | [1, 9223372036854775808]
  -12.5 ==> DECIMAL(3, 1) | -12.5
  +i ==> INTEGER | 3
  -(i - 2147483647 - 4) ==> INTEGER | -2147483648
  -(i * 1E0) ==> DOUBLE | -3.0
  -(i * 0.5) ==> DECIMAL(13, 1) | -1.5
  1.5 - 10.25 ==> DECIMAL(5, 2) | -8.75
  1.0 / 2.0 ==> DECIMAL(8, 6) | 0.500000
  100.25 % 1.5 ==> DECIMAL(3, 2) | 1.25
  1.5 / 0 ==> DECIMAL(13, 12) | null | Division by zero.
  1.5 % 0 ==> DECIMAL(2, 1) | null | Division by zero.
  1.0 / 3.0 ==> DECIMAL(8, 6) | null | 1.0 / 3.0 has more than 6 decimal places, and DECIMAL arithmetic does not round. Cast an operand to DOUBLE.
  ARRAY[7E0 % 4, 7E0 - 4] ==> ARRAY<DOUBLE> | [3.0, 3.0]
  ARRAY[1, ' 2.5 '] ==> ARRAY<DECIMAL(11, 1)> | [1.0, 2.5]
  ARRAY[TRUE, ' N ', 'f', 'y'] ==> ARRAY<BOOLEAN> | [true, false, false, true]
  ARRAY[d, '2020'] ==> ARRAY<DATE> | [1970-01-02, 2020-01-01]
  ARRAY[m, MAP(1 := '2.5')] ==> ARRAY<MAP<STRING, DECIMAL(11, 1)>> | [{k=1.0}, {1=2.5}]
  ARRAY[r, STRUCT(zip := 1, city := '2.5')] ==> ARRAY<STRUCT<\`CITY\` DECIMAL(11, 1), \`ZIP\` INTEGER>> | [Struct{CITY=1.0}, Struct{CITY=2.5,ZIP=1}]
  ARRAY[a, ARRAY[1.5]] ==> ARRAY<ARRAY<DECIMAL(11, 1)>> | [[1.0, null], [1.5]]
  ARRAY[a[CAST(1 AS BIGINT)], a[-2], a[-3], a[9007199254740993]] ==> ARRAY<INTEGER> | [1, 1, null, null]
  a[n] ==> INTEGER | null | An operand of [] is null. Use COALESCE or IS NULL to handle nulls.
  ARRAY[m[NULL], m['x'], MAP(1.5 := 1, 2.5 := 2)[2.5], MAP(1.5 := 1)[2.5]] ==> ARRAY<INTEGER> | [null, null, 2, null]
  ARRAY[s > t, d < s, t < d, d > t, ROWTIME IN (1, '2020'), '2020' = ROWTIME] ==> ARRAY<BOOLEAN> | [true, true, true, true, true, true]
  ARRAY[n BETWEEN -1 AND 1, 1 BETWEEN n AND 2, -1 BETWEEN -2 AND n, n < 1E0, n IN (n), i IN (i, 1 / 0)] ==> ARRAY<BOOLEAN> | [false, false, false, false, false, true]
  ARRAY['a!' LIKE 'a!' ESCAPE '!', 'ab' LIKE 'a!_' ESCAPE '!', 'ab' LIKE 'a!%' ESCAPE '!', CHR(65535) + CHR(65535) + 'a' LIKE '_%__'] ==> ARRAY<BOOLEAN> | [true, false, false, true]
  s LIKE NULL ==> BOOLEAN | null | An operand of LIKE is null. Use COALESCE or IS NULL to handle nulls.
  CASE WHEN NULL THEN 1 ELSE 2 END ==> INTEGER | null | An operand of WHEN is null. Use COALESCE or IS NULL to handle nulls.
  CAST(i AS STRING) || (s + CAST(NULL AS STRING)) || 'c' ==> STRING | c | An operand of + is null. Use COALESCE or IS NULL to handle nulls.
  UCASE('a') || 'b' ==> STRING | Ab
  COALESCE(ABS(n + 1), 1E0) ==> DOUBLE | 1.0 | An operand of + is null. Use COALESCE or IS NULL to handle nulls.
  ARRAY_LENGTH(TRANSFORM(a, x => 1)) + n ==> INTEGER | null | An operand of + is null. Use COALESCE or IS NULL to handle nulls.
  TRANSFORM(ARRAY[1], x => TRANSFORM(ARRAY['a'], z => x)[1] + TRANSFORM(ARRAY[5], z => z)[1]) ==> ARRAY<INTEGER> | [6]
  REDUCE(a, 1E0, (x, z) => 2) ==> DOUBLE | 2.0
  REDUCE(a, 1, (x, z) => NULL) ==> INTEGER | null
  CAST(ARRAY[1.25] AS ARRAY<DECIMAL(2, 1)>) ==> ARRAY<DECIMAL(2, 1)> | [1.3]
  CAST(100.5 AS DECIMAL(3, 1)) ==> DECIMAL(3, 1) | null | Numeric field overflow: 100.5 does not fit in DECIMAL(3, 1), which has 2 digits before the point.
  CAST('x' AS TIME) ==> TIME | null | 'x' is not a valid TIME. The form is HH:mm:ss.SSS.
  CAST('x' AS BIGINT) ==> BIGINT | null | 'x' is not a valid BIGINT.
  ARRAY[CEIL(1.00), CEIL(1.01), FLOOR(-1.00), ROUND(-1.25, 1), ROUND(-1.26, 1)] ==> ARRAY<DECIMAL(3, 2)> | [1.00, 2.00, -1.00, -1.20, -1.30]
  MAP(4 := 0, 3 := 0, 65536 := 0) ==> MAP<INTEGER, INTEGER> | {4=0, 65536=0, 3=0}
  MAP(4 := 0, 3 := 0, 8 := 0, 1 := 0) ==> MAP<INTEGER, INTEGER> | {8=0, 1=0, 3=0, 4=0}
  MAP(TRUE := 0, FALSE := 0) ==> MAP<BOOLEAN, INTEGER> | {true=0, false=0}
  ARRAY_DISTINCT(ARRAY[MAP(1 := 1, 2 := 2), MAP(2 := 2, 1 := 1)]) ==> ARRAY<MAP<INTEGER, INTEGER>> | [{1=1, 2=2}]
  ENTRIES(MAP('b' := 1, NULL := 2, 'a' := 3), TRUE) ==> ARRAY<STRUCT<\`K\` STRING, \`V\` INTEGER>> | [Struct{K=a,V=3}, Struct{K=b,V=1}, Struct{V=2}]
  TO_JSON_STRING(STRUCT(b := y, x := 1E0, m := MAP(d := s, FROM_DAYS(0) := NULL))) ==> STRING | {"B":"YQ==","X":1.0,"M":{"1970-01-01":null,"1970-01-02":"2020"}}
  ENCODE('a', 'x', 'hex') ==> STRING | null | The encoding 'x' does not exist. Use hex, utf8, ascii or base64.
  TO_BYTES('x', 'hex') ==> BYTES | null | 'x' is not a valid hexadecimal string.
  INT_FROM_BYTES(y, 'x') ==> INTEGER | null | The byte order 'x' is neither BIG_ENDIAN nor LITTLE_ENDIAN.
  EXTRACTJSONFIELD('1', 'x') ==> STRING | null | 'x' is not a valid JSON path, such as '$.items[0].name'.
  GEO_DISTANCE(0, 0, 0, 0, 'x') ==> DOUBLE | null | The unit 'x' is neither 'km' nor 'mi'.
  GEO_DISTANCE(-91, 0, 0, 0) ==> DOUBLE | null | GEO_DISTANCE needs latitudes from -90 to 90 and longitudes from -180 to 180.
  MASK('a', '', 'x', 'x', 'x') ==> STRING | null | A mask must be one character or NULL, but it is ''.
  CONVERT_TZ(t, 'x', 'UTC') ==> TIMESTAMP | null | 'x' is not a known time zone.
  FORMAT_DATE(d, 'H') ==> STRING | null | The pattern 'H' has a field that a date does not have.
  PARSE_DATE('1', 'H') ==> DATE | null | '1' has a time of day. Use PARSE_TIMESTAMP.
  PARSE_TIME('x', 'H') ==> TIME | null | 'x' does not match the pattern 'H'.
  URL_DECODE_PARAM('%') ==> STRING | null | '%' has a % without two hexadecimal digits.
  URL_EXTRACT_HOST('%') ==> STRING | null | '%' is not a valid URL.
  TIMESTAMPADD(DAYS, 200000000, '1970') ==> TIMESTAMP | null | 17280000000000000 milliseconds since 1970 are out of the range of a TIMESTAMP.
  DATETOSTRING(200000000, 'y') ==> STRING | null | 17280000000000000 milliseconds since 1970 are out of the range of a TIMESTAMP.
  TIMESTAMPTOSTRING(9007199254740993, 'y') ==> STRING | null | 9007199254740993 milliseconds since 1970 are out of the range of a TIMESTAMP.
  STRINGTODATE('1970-01-02 23', 'yyyy-MM-dd HH') ==> INTEGER | 1
`),
)('%s has its type, result and log', (sql, expected) => {
  const own = new Evaluator(functions)
  expect([own.typeOf(sql, COLUMNS), own.evaluate(sql, COLUMNS), ...own.errors].join(' | ')).toBe(expected)
})

test.each(
  readTable(`
  1.5E0 INTO DECIMAL(2, 1) ==> 1.5
  1.50 INTO DECIMAL(2, 1) ==> 1.5
  1.25 INTO DECIMAL(2, 1) ==> type-mismatch at 1: 1.25 has more decimal places than DECIMAL(2, 1) allows.
  ABS(1.25) INTO DECIMAL(2, 1) ==> EvaluationError: 1.25 has more decimal places than DECIMAL(2, 1) allows.
  1E0 INTO INT ==> type-mismatch at 1: Expected a value of type INTEGER, but found DOUBLE. Convert it with CAST(... AS INTEGER).
  ABS(1E0) INTO DECIMAL(2, 1) ==> type-mismatch at 1: Expected a value of type DECIMAL(2, 1), but found DOUBLE. Convert it with CAST(... AS DECIMAL(2, 1)).
  TRUE INTO DECIMAL(2, 1) ==> type-mismatch at 1: Expected a value of type DECIMAL(2, 1), but found BOOLEAN.
  1 INTO STRING ==> 1
  'YQ' INTO BYTES ==> YQ==
  '1' INTO ARRAY<INT> ==> type-mismatch at 1: Expected a value of type ARRAY<INTEGER>, but found STRING.
  CAST(NULL AS INT) INTO DATE ==> null
  TRIM('1') INTO INT ==> type-mismatch at 1: Expected a value of type INTEGER, but found STRING. Convert it with CAST(... AS INTEGER).
  FROM_DAYS(1) INTO TIME ==> type-mismatch at 1: Expected a value of type TIME, but found DATE.
  FROM_UNIXTIME(1) INTO DATE ==> type-mismatch at 1: Expected a value of type DATE, but found TIMESTAMP. Convert it with CAST(... AS DATE).
  AS_VALUE(TRUE) INTO TIMESTAMP ==> type-mismatch at 1: Expected a value of type TIMESTAMP, but found BOOLEAN.
  ARRAY[1] INTO INT ==> type-mismatch at 1: Expected a value of type INTEGER, but found ARRAY<INTEGER>.
  MAP(1 := '2') INTO MAP<STRING, DOUBLE> ==> {1=2.0}
  AS_VALUE(ARRAY[1E0]) INTO ARRAY<INT> ==> type-mismatch at 1: Expected a value of type ARRAY<INTEGER>, but found ARRAY<DOUBLE>. Convert it with CAST(... AS ARRAY<INTEGER>).
  AS_VALUE(MAP(1 := 2)) INTO MAP<DOUBLE, DOUBLE> ==> {1.0=2.0}
  AS_VALUE(MAP(1 := 2)) INTO MAP<STRING, INT> ==> type-mismatch at 1: Expected a value of type MAP<STRING, INTEGER>, but found MAP<INTEGER, INTEGER>. Convert it with CAST(... AS MAP<STRING, INTEGER>).
  AS_VALUE(MAP(1 := 2)) INTO MAP<INT, STRING> ==> type-mismatch at 1: Expected a value of type MAP<INTEGER, STRING>, but found MAP<INTEGER, INTEGER>. Convert it with CAST(... AS MAP<INTEGER, STRING>).
  AS_VALUE(STRUCT(a := 1)) INTO STRUCT<b DATE, a DOUBLE> ==> Struct{A=1.0}
  AS_VALUE(STRUCT(a := 1)) INTO STRUCT<a STRING> ==> type-mismatch at 1: Expected a value of type STRUCT<\`A\` STRING>, but found STRUCT<\`A\` INTEGER>. Convert it with CAST(... AS STRUCT<\`A\` STRING>).
`),
)('inserts %s', async (input, expected) => {
  const [sql, name] = input.split(' INTO ')
  const type = evaluator.bind(`CAST(NULL AS ${name})`).bound.type!
  const insert = () =>
    compileStrict(
      bindAs(parseExpression(sql!), type, () => undefined, functions),
      evaluator.environment,
    )([])
  expect(await describeOutcome(() => formatValue(insert(), type))).toBe(expected)
})

test.each(
  readTable(`
  ABS(x) ==> invalid-aggregate at 1: ABS is not an aggregate.
  SUM('a') ==> invalid-arguments at 1: SUM does not accept the arguments (STRING). Use SUM(value NUMBER).
  TOPK(x, x) ==> constant-required at 1: Argument 2 of TOPK (k) must be a literal.
  TOPK(x, 1000000) ==> [2, 1]
  TOPK(x, 1000001) ==> invalid-arguments at 1: The number of values must be from 1 to 1000000, but it is 1000001.
  TOPK(x, x, 0) ==> invalid-arguments at 1: The number of values must be from 1 to 1000000, but it is 0.
  TOPKDISTINCT(x, NULL) ==> invalid-arguments at 1: The number of values must be from 1 to 1000000, but it is null.
  LATEST_BY_OFFSET(x, 0) ==> invalid-arguments at 1: The number of values must be from 1 to 1000000, but it is 0.
  LATEST_BY_OFFSET(x, 1, NULL) ==> invalid-arguments at 1: A constant must not be NULL.
  LATEST_BY_OFFSET(x, CAST(NULL AS BOOLEAN)) ==> invalid-arguments at 1: A constant must not be NULL.
  TOPK(1, x, 1) ==> [Struct{sort_col=1,col0=1}]
  COLLECT_SET(x) ==> invalid-property: ksql.functions.collect_set.limit must be an integer, but it is 'few'.
`),
)('checks the aggregate %s', async (sql, expected) => {
  const own = new Evaluator(functions, { 'ksql.functions.collect_set.limit': 'few' })
  expect(await describeOutcome(() => own.aggregate(sql, 'ARRAY[1, 2]'))).toBe(expected)
})

test('a scalar function cannot produce rows', async () => {
  expect(await describeOutcome(() => evaluator.explode('ABS(1)'))).toBe(
    'invalid-table-function at 1: ABS is not a table function.',
  )
})

test('a call takes up to 1,000 arguments, also after concatenations are merged', async () => {
  const call = (count: number) => `CONCAT(${Array(count).fill("'a'").join()})`
  expect(evaluator.bind(`${call(999)} || 'b'`).bound).toHaveProperty('operands.length', 1000)
  expect(evaluator.bind(`${call(1000)} || 'b'`).bound).toHaveProperty('operands.length', 2)
  expect(await describeOutcome(() => evaluator.bind(call(1001)))).toBe(
    'limit-exceeded at 1: A call may have at most 1000 arguments.',
  )
})

test('a type has up to 10,000 parts, each of which is checked', () => {
  const check = (count: number) => () =>
    checkTypeSize(mapType(INTEGER, structType(Array(count).fill({ name: 'A', type: INTEGER }))))
  expect(check(9997)).not.toThrow()
  expect(check(9998)).toThrow(expect.objectContaining({ code: 'limit-exceeded' }))
  expect(() => checkTypeSize(mapType(decimalType(1001, 0), INTEGER))).toThrow('1001 digits')
})

test('messages shorten long expressions and strings', () => {
  const long = `'${'x'.repeat(200)}'`
  expect(() => evaluator.bind(`NOT ${long}`)).toThrow(/found 'x{79}\.\.\. \(STRING/)
  expect(() => evaluator.bind(`1 IN (${long})`)).toThrow(/'x{100}\.\.\.' is not/)
})
