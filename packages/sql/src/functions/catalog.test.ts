import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { compileExpression } from '../expressions/compile.ts'
import { Evaluator, readTable } from '../expressions/testing/evaluate.ts'
import { loadUserFunctions } from '../node/load-user-functions.ts'
import { FunctionCatalog } from './catalog.ts'
import { defineAggregateFunction, defineScalarFunction, defineTableFunction, type UserFunction } from './user/define.ts'

const functions = new FunctionCatalog()
const evaluator = new Evaluator(functions)

describe('scalar functions', () => {
  it.each(
    readTable(String.raw`
    ARRAY[ROUND(2.5), ROUND(-2.5), TRUNC(-2.9)] ==> [3, -2, -2]
    ARRAY[ROUND(2.675E0, 2), ROUND(1250E0, -2), TRUNC(-1.99E0, 1), ROUND(1E300, -2147483648)] ==> [2.68, 1300.0, -1.9, 0.0]
    ROUND(9007199254740993, -1) ==> 9007199254740990
    ARRAY[CEIL(-1.50), FLOOR(-1.50), ABS(-1.50)] ==> [-1.00, -2.00, 1.50]
    ABS(-2147483648) ==> -2147483648
    ARRAY[LOG(EXP(1)), LOG(2, 8), LOG(1, 8), POWER(2, 10)] ==> [1.0, 3.0, NaN, 1024.0]
    ARRAY[LN(3), LN(1), LN(0), LN(0.1)] ==> [1.0986122886681098, 0.0, -Infinity, -2.3025850929940455]
    ROUND(GEO_DISTANCE(0, 0, 0, 1, 'MILES')) ==> 69
    GREATEST(1, NULL, 2.5E0) ==> 2.5
    LEAST(FROM_DAYS(400), '1970-02-01') ==> 1970-02-01
    INITCAP('éric  o''NEIL') ==> Éric  O'neil
    MD5('abc') ==> 900150983cd24fb0d6963f7d28e17f72
    CONCAT_WS('-', 'a', NULL, 'b') ==> a-b
    ARRAY[SUBSTRING('stream', 0, 2), SUBSTRING('stream', -3), SUBSTRING('stream', 9), SUBSTRING('stream', 2, -1)] ==> [st, eam, , ]
    REPLACE('a.b', '.', '$&') ==> a$&b
    ARRAY[INSTR('banana', 'an'), INSTR('banana', 'an', 1, 2), INSTR('banana', 'an', -1), INSTR('banana', 'b', -1, 2)] ==> [2, 4, 4, 0]
    ARRAY[LPAD('7', 4, '01'), RPAD('stream', 2, '.'), LPAD('7', 4, '')] ==> [0107, st, null]
    FROM_BYTES(LPAD(TO_BYTES('ff', 'hex'), 3, TO_BYTES('80', 'hex')), 'hex') ==> 8080FF
    SPLIT('a,,b,', ',') ==> [a, , b, ]
    SPLIT_TO_MAP('a=1;b;a=2', ';', '=') ==> {a=2}
    CHR(9731) || CHR('\u0041') ==> ☃A
    ELT(FIELD('b', 'a', 'b'), 'x', 'y') ==> y
    UUID() ==> 80000000-8000-4000-8000-000080000000
    ARRAY[MASK('Ab-1é'), MASK('Ab-1', '*', NULL, '#', NULL), MASK_KEEP_RIGHT('4111 1234', 4), MASK_LEFT('ab', 9)] ==> [Xx-nx, *b-#, nnnn-1234, xx]
    ENCODE('0xa41', 'hex', 'base64') ==> CkE=
    BIGINT_FROM_BYTES(TO_BYTES('feffffffffffff7f', 'hex'), 'LITTLE_ENDIAN') ==> 9223372036854775806
    REGEXP_EXTRACT('(\d+)-(\d+)', 'id 10-20', 2) ==> 20
    REGEXP_EXTRACT_ALL('(?<=#)\w+', '#a b #c') ==> [a, c]
    REGEXP_REPLACE('2024-02', '(\d+)-(\d+)', '$2/$1') ==> 02/2024
    ARRAY[REGEXP_SPLIT_TO_ARRAY(' a  b', '\s+'), REGEXP_SPLIT_TO_ARRAY('ab', '')] ==> [[, a, b], [a, b]]
    ARRAY[IFNULL(CAST(NULL AS INT), 1), NULLIF(2, 2), COALESCE(NULL, 3)] ==> [1, null, 3]
    ARRAY_SORT(ARRAY[2.5, NULL, 10, 1], 'desc') ==> [10.0, 2.5, 1.0, null]
    ARRAY_DISTINCT(ARRAY[ARRAY['a,b'], ARRAY['a', 'b'], ARRAY['a,b']]) ==> [[a,b], [a, b]]
    ARRAY[ARRAY_INTERSECT(ARRAY[2, 1, 2], ARRAY[1, 2]), ARRAY_EXCEPT(ARRAY[1, 3, 3], ARRAY[1]), ARRAY_UNION(ARRAY[2], ARRAY[1, 2])] ==> [[2, 1], [3], [2, 1]]
    ARRAY_JOIN(ARRAY[1E0, NULL], '|') ==> 1.0|null
    ARRAY[SLICE(ARRAY[1, 2, 3], 2, 3), SLICE(ARRAY[1], 1, 2), GENERATE_SERIES(5, 0, -2)] ==> [[2, 3], null, [5, 3, 1]]
    ENTRIES(MAP_UNION(MAP('b' := 1), AS_MAP(ARRAY['b', 'a'], ARRAY[2, 3, 4])), TRUE) ==> [Struct{K=a,V=3}, Struct{K=b,V=2}]
    REDUCE(FILTER(MAP('a' := 1.25, 'b' := -1), (k, v) => v > 0), CAST(1 AS DECIMAL(20, 2)), (s, k, v) => s + v) ==> 2.25
    EXTRACTJSONFIELD('{"a": [{"b.c": {"n": 1.50}}]}', '$.a[0]["b.c"]') ==> {"n":1.50}
    ARRAY[IS_JSON_STRING('{}'), IS_JSON_STRING('{'), IS_JSON_STRING(NULL), JSON_ARRAY_CONTAINS('[9007199254740993]', 9007199254740993)] ==> [true, false, false, true]
    ARRAY[JSON_CONCAT('{"a":1}', '{"a":2}'), JSON_CONCAT('[1]', '{}')] ==> [{"a":2}, [1,{}]]
    ARRAY[JSON_KEYS('{"b":1,"2":2}'), JSON_ITEMS('["a", 1]')] ==> [[b, 2], ["a", 1]]
    TO_JSON_STRING(STRUCT(d := FROM_DAYS(1), n := 1.10, s := ARRAY['"', NULL])) ==> {"D":"1970-01-02","N":1.10,"S":["\"",null]}
    TRANSFORM(ARRAY['https://u@Example.com:443/a%20b?q=x%26y#top'], u => ARRAY[URL_EXTRACT_HOST(u), URL_EXTRACT_PATH(u), URL_EXTRACT_PARAMETER(u, 'q'), CAST(URL_EXTRACT_PORT(u) AS STRING)]) ==> [[Example.com, /a b, x&y, 443]]
    URL_ENCODE_PARAM('a b*~é') || URL_DECODE_PARAM('+%C3%A9') ==> a+b*%7E%C3%A9 é
    ARRAY[UNIX_TIMESTAMP(), UNIX_DATE()] ==> [1709208000000, 19782]
    TIMESTAMPSUB(HOURS, 25, FROM_UNIXTIME(0)) ==> 1969-12-30T23:00:00.000
    TIMEADD(MINUTES, 90, '23:00') ==> 00:30
    DATESUB(HOURS, 1, FROM_DAYS(1)) ==> 1970-01-01
    CONVERT_TZ('2024-07-01T12:00', 'Europe/Berlin', '-0400') ==> 2024-07-01T06:00:00.000
    FORMAT_TIMESTAMP(PARSE_TIMESTAMP('01.07.24 12:00', 'dd.MM.yy HH:mm', 'Asia/Tokyo'), 'EEE h a zzz', 'Europe/London') ==> Mon 4 AM BST
    FORMAT_DATE(PARSE_DATE('2024-02-30 and more', 'yyyy-MM-dd'), 'd MMMM') ==> 1 March
    FORMAT_TIME(PARSE_TIME('1:02:03.4 pm', 'h:mm:ss.S a'), 'HH:mm:ss.SSS') ==> 13:02:03.400
  `),
  )('%s is %s', (sql, expected) => {
    const own = new Evaluator(functions)
    expect(own.evaluate(sql)).toBe(expected)
    expect(own.errors).toEqual([])
  })

  it.each(
    readTable(`
    GEO_DISTANCE(91, 0, 0, 0) ==> latitudes from -90 to 90
    REGEXP_EXTRACT('(', 'a') ==> is not a valid pattern
    TO_BYTES('abc', 'hex') ==> not a valid hexadecimal string
    EXTRACTJSONFIELD('{}', 'a') ==> not a valid JSON path
    URL_EXTRACT_HOST('http://a b') ==> not a valid URL
    FORMAT_DATE(FROM_DAYS(0), 'HH') ==> a field that a date does not have
    CONVERT_TZ('2024', 'UTC', 'Mars/Base') ==> not a known time zone
    GENERATE_SERIES(1, 5, -1) ==> cannot get from 1 to 5
    TRANSFORM(MAP('a' := 1, 'b' := 2), (k, v) => 'c', (k, v) => v) ==> the same key
  `),
  )('%s is null and logs "%s"', (sql, message) => {
    const own = new Evaluator(functions)
    expect(own.evaluate(sql)).toBe('null')
    expect(own.errors).toEqual([expect.stringContaining(message)])
  })

  it('lists the signatures when no overload fits', () => {
    expect(() => evaluator.evaluate('len(1)')).toThrow(
      'LEN does not accept the arguments (INTEGER). Use LEN(text STRING) or LEN(bytes BYTES).',
    )
  })
})

describe('table functions', () => {
  it('return a row for each element or combination', () => {
    expect(evaluator.explode('EXPLODE(ARRAY[1, NULL])')).toEqual(['1', 'null'])
    expect(evaluator.explode('EXPLODE(CAST(NULL AS ARRAY<INT>))')).toEqual([])
    expect(evaluator.explode("CUBE_EXPLODE(ARRAY['a', NULL])")).toEqual(['[null, null]', '[a, null]'])
  })

  it('return no rows if they fail', () => {
    const own = new Evaluator(functions)
    expect(own.explode('CUBE_EXPLODE(GENERATE_SERIES(1, 40))')).toEqual([])
    expect(own.errors).toEqual([expect.stringContaining('at most 16')])
  })
})

describe('aggregates', () => {
  it.each(
    readTable(`
    COUNT(x) ==> 4
    SUM(x) ==> 12
    SUM(x * 0.5) ==> 6.0
    SUM_LIST(ARRAY[x, 1]) ==> 17
    AVG(x) ==> 3.0
    MIN(x) ==> 1
    MAX(CAST(x AS STRING)) ==> 5
    STDDEV_SAMP(x * 3) ==> 24.0
    CORRELATION(x, -x) ==> -1.0
    COUNT_DISTINCT(x) ==> 3
    COLLECT_LIST(x) ==> [3, null, 5, 3, 1]
    COLLECT_SET(x) ==> [3, null, 5, 1]
    HISTOGRAM(CAST(x AS STRING)) ==> {null=1, 1=1, 3=2, 5=1}
    ATTR(x IS NULL OR x > 0) ==> true
    TOPK(x, 3) ==> [5, 3, 3]
    TOPK(x, 'a', 1) ==> [Struct{sort_col=5,col0=a}]
    TOPKDISTINCT(x, 3) ==> [5, 3, 1]
    EARLIEST_BY_OFFSET(x, 2, FALSE) ==> [3, null]
    LATEST_BY_OFFSET(x) ==> 1
    LATEST_BY_OFFSET(x, 4) ==> [3, 5, 3, 1]
  `),
  )('%s is %s, also after a merge and after a removal', (sql, expected) => {
    const { bound, aggregate, rows, fold, format } = evaluator.prepareAggregate(sql, 'ARRAY[3, NULL, 5, 3, 1]')
    const state = fold(rows)
    const extended = aggregate.add(state, [8])
    expect(format(state)).toBe(expected)
    expect(format(aggregate.merge(fold(rows.slice(0, 3)), fold(rows.slice(3))))).toBe(expected)
    if (bound.supportsTables) expect(format(aggregate.remove(extended, [8]))).toBe(expected)
  })

  it('fails if a DECIMAL sum overflows', () => {
    expect(() => evaluator.aggregate('SUM(x)', 'ARRAY[9.5, 0.5]')).toThrow('Numeric field overflow')
  })

  it('requires a literal for a constant parameter', () => {
    expect(() => evaluator.aggregate('TOPK(x, x)', 'ARRAY[1]')).toThrow('Argument 2 of TOPK (k) must be a literal.')
    expect(() => evaluator.aggregate('TOPK(x, 0)', 'ARRAY[1]')).toThrow('must be from 1')
  })

  it('stops collecting at the configured limit', () => {
    const limited = new Evaluator(functions, { 'ksql.functions.collect_list.limit': '2' })
    expect(limited.aggregate('COLLECT_LIST(x)', 'ARRAY[1, 2, 3]')).toBe('[1, 2]')
  })

  it.each([2048, 3000, 60_000])('counts %i distinct values within 2.5%', { tags: 'slow' }, (count) => {
    const { aggregate, rows, fold } = evaluator.prepareAggregate('COUNT_DISTINCT(x)', `GENERATE_SERIES(1, ${count})`)
    const estimate = aggregate.result(aggregate.merge(fold(rows.slice(0, 1000)), fold(rows.slice(500)))) as number
    expect(Math.abs(estimate / count - 1)).toBeLessThanOrEqual(count <= 2048 ? 0 : 0.025)
  })
})

describe("users' functions", () => {
  const using = (...definitions: UserFunction[]) => new Evaluator(new FunctionCatalog(definitions))

  it('receive and return natural JavaScript values', () => {
    const ship = defineScalarFunction({
      name: 'ship',
      parameters: [
        'order STRUCT<id BIGINT, total DECIMAL(6, 2), `tags` MAP<STRING, INT>>',
        'day DATE',
        'notes STRING...',
      ],
      returns: 'STRUCT<NEXT BIGINT, TOTAL DECIMAL(5, 1), DUE TIMESTAMP, NOTES ARRAY<STRING>>',
      run: ({ ID, TOTAL, tags }, day, notes) => ({
        NEXT: (ID ?? 0n) + 1n,
        TOTAL,
        DUE: new Date(day.getTime() + (tags?.get('delay') ?? 0)),
        NOTES: notes.map((note) => note.toUpperCase()),
      }),
    })
    const sql =
      "SHIP(STRUCT(id := 9007199254740993, total := 19.95, `tags` := MAP('delay' := 5)), '2024-02-29', 'a', 'b')"
    expect(using(ship).evaluate(sql)).toBe(
      'Struct{NEXT=9007199254740994,TOTAL=20.0,DUE=2024-02-29T00:00:00.005,NOTES=[A, B]}',
    )
  })

  it('are chosen by the types of the arguments, and skipped for nulls', () => {
    const overload = (parameter: string) =>
      defineScalarFunction({ name: 'KIND', parameters: [parameter], returns: 'STRING', run: () => parameter })
    const own = using(...['x DOUBLE', 'x BIGINT', 'x ARRAY<T>'].map(overload))
    expect(own.evaluate('ARRAY[KIND(1), KIND(1.5), KIND(ARRAY[TRUE]), KIND(NULL)]')).toBe(
      '[x BIGINT, x DOUBLE, x ARRAY<T>, null]',
    )
  })

  it.each<[() => unknown, string]>([
    [() => 1.5, 'BAD failed: 1.5 is not a value of type INTEGER'],
    [() => Promise.reject(new Error('late')), 'BAD failed: it returned a promise, but functions must be synchronous'],
    [() => JSON.parse(''), 'BAD failed: Unexpected end of JSON input'],
  ])('return null and log a wrong result or an error (%#)', (run, message) => {
    const own = using({ kind: 'scalar', name: 'BAD', parameters: [], returns: 'INT', run })
    expect(own.evaluate('BAD()')).toBe('null')
    expect(own.errors).toEqual([message])
  })

  it('can yield rows, up to the limit', () => {
    const repeat = defineTableFunction({
      name: 'COPIES',
      parameters: ['value T', 'count INT?'],
      returns: 'T',
      *run(value, count = Infinity) {
        for (let i = 0; i < count; i++) yield value
      },
    })
    const own = using(repeat)
    expect(own.explode('COPIES(1.50, 2)')).toEqual(['1.50', '1.50'])
    expect(own.explode('COPIES(1)')).toEqual([])
    expect(own.errors).toEqual([expect.stringContaining('more than 1000000 elements')])
  })

  it('can change the state of an aggregate without changing the stored one', () => {
    const frequent = defineAggregateFunction({
      name: 'FREQUENT',
      parameters: ['id BIGINT', 'CONST minimum INT'],
      returns: 'ARRAY<BIGINT>',
      init: () => ({ counts: new Map<bigint, number>() }),
      add(state, id) {
        state.counts.set(id, (state.counts.get(id) ?? 0) + 1)
        return state
      },
      merge: (a, b) => ({ counts: new Map([...a.counts, ...b.counts]) }),
      result: ({ counts }, minimum) => [...counts].filter(([, count]) => count >= minimum).map(([id]) => id),
    })
    const { bound, aggregate, rows, fold, format } = using(frequent).prepareAggregate(
      'FREQUENT(x, 2)',
      'ARRAY[7, NULL, NULL, 8, 7]',
    )
    const state = fold(rows)
    expect(format(aggregate.add(state, [8]))).toBe('[7, 8]')
    expect(format(state)).toBe('[7]')
    expect(bound.supportsTables).toBe(false)
  })

  it('are rejected if they are not valid or have changed under a plan', () => {
    const define = (name: string, returns: string, ...parameters: string[]): UserFunction => ({
      kind: 'scalar',
      name,
      parameters,
      returns,
      run: () => null,
    })
    expect(() => using(define('len', 'INT'))).toThrow('has the name of a built-in function')
    expect(() => using(define('f', 'TEXT'))).toThrow('TEXT is not a type')
    expect(() => using(define('f', 'T', 'x INT'))).toThrow('Its result cannot have the type T')
    expect(() => using(define('f', 'INT', 'a INT'), define('F', 'INT', 'b INTEGER'))).toThrow('defined twice')
    const { bound } = using(define('f', 'INT')).bind('f()')
    expect(() => compileExpression(bound, using(define('f', 'STRING')).environment)).toThrow(
      'has changed since the query was created',
    )
  })

  it('are loaded from TypeScript and JavaScript modules', async () => {
    const directory = temporaryDirectory(onTestFinished)
    mkdirSync(join(directory, 'lib'))
    writeFileSync(join(directory, 'lib/rates.ts'), 'export enum Rate { Standard = 25 }')
    writeFileSync(
      join(directory, 'tax.ts'),
      `import { defineScalarFunction } from '@ottla/sql'
      import { Rate } from './lib/rates.js'
      export const tax = defineScalarFunction({ name: 'TAX', parameters: ['net INT'], returns: 'INT', run: (net: number) => net * Rate.Standard / 100 })`,
    )
    writeFileSync(
      join(directory, 'one.mjs'),
      "export default [{ kind: 'scalar', name: 'ONE', parameters: [], returns: 'INT', run: () => 1 }]",
    )
    const catalog = new FunctionCatalog(await loadUserFunctions([directory]))
    expect(new Evaluator(catalog).evaluate('TAX(200) + ONE()')).toBe('51')
    expect(catalog.describe('tax')).toMatchObject({
      path: join(directory, 'tax.ts'),
      overloads: [{ signature: 'TAX(net INTEGER)' }],
    })
    await expect(loadUserFunctions([join(directory, 'lib')])).rejects.toThrow(
      'exports no scalar, aggregate or table function',
    )
    await expect(loadUserFunctions([join(directory, 'gone.ts')])).rejects.toThrow('gone.ts cannot be loaded')
  })
})
