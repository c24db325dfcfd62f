import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { SqlError } from '../errors.ts'
import { FunctionCatalog } from '../functions/catalog.ts'
import { arrayType, BIGINT, decimalType, INTEGER, structType, TIMESTAMP } from '../types/sql-type.ts'
import { formatValue } from '../types/text.ts'
import { toBigintValue } from '../types/value.ts'
import { bindAs, mapSlots } from './bind.ts'
import { compileExpression, compilePredicate, compileProjection, compileStrict } from './compile.ts'
import { Evaluator, parseExpression, readTable } from './testing/evaluate.ts'

const functions = new FunctionCatalog()
const evaluator = new Evaluator(functions)

const COLUMNS = {
  QUANTITY: '3',
  ID: '9007199254740993',
  PRICE: 'CAST(19.99 AS DECIMAL(6, 2))',
  MISSING: 'CAST(NULL AS INT)',
  FLAG: 'CAST(NULL AS BOOLEAN)',
  TAGS: "ARRAY['a', 'b', 'c']",
  ADDRESS: "STRUCT(city := 'Oslo', zip := CAST(NULL AS STRING))",
  CREATED: "CAST('2024-02-29T12:30:00.250' AS TIMESTAMP)",
  ROWTIME: '1709209800250',
}

describe('operators and casts', () => {
  it.each(
    readTable(`
    2147483647 + 1 ==> -2147483648
    -7 / 2 ==> -3
    CAST(-4 % 2 AS DOUBLE) ==> 0.0
    id + 1 ==> 9007199254740994
    id - 2 = 9007199254740991 ==> true
    9223372036854775807 + quantity ==> -9223372036854775806
    -id ==> -9007199254740993
    price * quantity ==> 59.97
    price / 2 ==> 9.9950000000000
    price % 2 ==> 1.99
    price + 1E0 ==> 20.99
    1E0 / 0 ==> Infinity
    -0E0 ==> -0.0
    'a' + 'b' || CAST(NULL AS STRING) ==> ab
    id > 9007199254740992 ==> true
    price = 19.990 ==> true
    price BETWEEN quantity AND 2E1 ==> true
    created > '2024-02' AND CAST(created AS DATE) < created ==> true
    ROWTIME = '2024-02-29T13:30:00.250+01:00' ==> true
    TO_BYTES('80', 'hex') < TO_BYTES('7f', 'hex') ==> true
    MAP('a' := 1, 'b' := 2) = MAP('b' := 2, 'a' := 1) ==> true
    missing = 1 ==> false
    missing <> 1 ==> false
    NOT (missing = 1) ==> true
    missing NOT IN (1) ==> true
    missing IS NOT DISTINCT FROM missing ==> true
    quantity IN (NULL, '3.0', id) ==> true
    price IN (1, 19.99) ==> true
    ARRAY[quantity, missing] IN (ARRAY['3', NULL]) ==> true
    '10' IN (10, TRUE) ==> true
    tags IN (ARRAY['a'], ARRAY['a', tags[2], 'c']) ==> true
    tags[-1] || tags[0] || tags[4] ==> c
    MAP(1.5 := 'x')[1.5] ==> x
    address->city ==> Oslo
    address ==> Struct{CITY=Oslo}
    MAP('pear' := 1, 'fig' := 2, 'apple' := 3) ==> {fig=2, apple=3, pear=1}
    CASE WHEN quantity > 5 THEN 1 / 0 WHEN quantity > 1 THEN price END ==> 19.99
    CASE WHEN missing > 1 THEN 1 END ==> null
    'a%b' LIKE 'a!%_' ESCAPE '!' ==> true
    '😀' LIKE '_' ==> true
    CAST(id AS INT) ==> 1
    CAST(1E30 AS INT) ==> 2147483647
    CAST(-1E30 AS BIGINT) ==> -9223372036854775808
    CAST(-2.5 AS DECIMAL(1, 0)) ==> -3
    CAST(' 1e2 ' AS DECIMAL(5, 1)) ==> 100.0
    CAST('Ye' AS BOOLEAN) ==> true
    CAST('1' AS BOOLEAN) ==> false
    CAST(1E7 AS STRING) ==> 1.0E7
    CAST(created AS TIME) ==> 12:30
    CAST('1969-12-31T23' AS TIMESTAMP) ==> 1969-12-31T23:00:00.000
    CAST(STRUCT(a := '1', b := 2) AS STRUCT<c INT, a INT>) ==> Struct{A=1}
    TRANSFORM(ARRAY[1, 2], x => TRANSFORM(ARRAY[10], y => x + y + quantity)) ==> [[14], [15]]
  `),
  )('%s is %s', (sql, expected) => {
    const own = new Evaluator(functions)
    expect(own.evaluate(sql, COLUMNS)).toBe(expected)
    expect(own.errors).toEqual([])
  })

  it.each(
    readTable(`
    0.05 ==> DECIMAL(3, 2)
    2147483648 ==> BIGINT
    price + quantity ==> DECIMAL(13, 2)
    price * price ==> DECIMAL(13, 4)
    price / price ==> DECIMAL(15, 9)
    price % 0.5 ==> DECIMAL(3, 2)
    ARRAY[NULL, quantity, id, '0.5'] ==> ARRAY<DECIMAL(20, 1)>
    COALESCE(NULL, quantity, id) ==> BIGINT
    ROUND(price) ==> DECIMAL(4, 0)
    ROUND(quantity) ==> BIGINT
  `),
  )('%s has the type %s', (sql, expected) => {
    expect(evaluator.typeOf(sql, COLUMNS)).toBe(expected)
  })

  it('computes BIGINT arithmetic exactly on both sides of the safe range', async () => {
    const near = (limit: bigint) => fc.bigInt(-9n, 9n).map((offset) => BigInt.asIntN(64, limit + offset))
    const integer = fc.oneof(
      fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
      ...[0n, 94_906_265n, 2n ** 53n, -(2n ** 53n), 2n ** 63n].map(near),
    )
    const bounds = [...'+-*/%'].map(
      (operator) => evaluator.bind(`a ${operator} b`, { A: COLUMNS.ID, B: COLUMNS.ID }).bound,
    )
    const project = compileProjection(bounds, evaluator.environment)
    const property = fc.property(integer, integer, (a, b) => {
      const expected = [a + b, a - b, a * b, ...(b === 0n ? [null, null] : [a / b, a % b])]
      expect(project([a, b].map(toBigintValue))).toEqual(
        expected.map((value) => (value === null ? null : toBigintValue(value))),
      )
    })
    await fc.assert(property, { seed: 1, numRuns: 500 })
  })

  it('matches LIKE patterns as the equivalent regular expression does', async () => {
    const like = compilePredicate(evaluator.bind('a LIKE b', { A: "''", B: "''" }).bound, evaluator.environment)
    const strings = (alphabet: string) => fc.string({ unit: fc.constantFrom(...alphabet), maxLength: 6 })
    const property = fc.property(strings('ab😀'), strings('ab😀%%_'), (text, pattern) => {
      const regex = new RegExp(`^${pattern.replaceAll('%', '.*').replaceAll('_', '.')}$`, 'u')
      expect(like([text, pattern])).toBe(regex.test(text))
    })
    await fc.assert(property, { seed: 2, numRuns: 3000 })
  })

  it('keeps names and literals out of the generated code', () => {
    const { bound, row } = evaluator.bind("STRUCT(`a\"});//` := 'x''); throw 1; //' || t)->`a\"});//`", { T: "'!'" })
    const run = compileExpression(bound, evaluator.environment)
    expect(run(row)).toBe("x'); throw 1; //!")
    expect(String(run)).not.toContain('//')
  })

  it('reads other positions after the slots are mapped', () => {
    const { bound } = evaluator.bind('TRANSFORM(ARRAY[a], x => x - b)', { A: '0', B: '0' })
    expect(
      compileExpression(
        mapSlots(bound, (index) => 2 - index),
        evaluator.environment,
      )([0, 3, 10]),
    ).toEqual([7])
  })
})

describe('failures', () => {
  it.each([
    ['missing + 1 > 0 OR TRUE', 'null', 'An operand of + is null'],
    ['NOT flag', 'null', 'An operand of NOT is null'],
    ['1.0 / 3.0', 'null', 'does not round'],
    ['quantity % 0', 'null', 'Division by zero'],
    ['COALESCE(missing + 1, 7)', 'null', 'An operand of + is null'],
    ['COALESCE(ABS(missing + 1), 7)', '7', 'An operand of + is null'],
    ['COALESCE(CAST(missing + 1 AS INT), 7)', '7', 'An operand of + is null'],
    ['ARRAY[1 / 0, 2]', '[null, 2]', 'Division by zero'],
    ['STRUCT(a := -missing, b := 1)', 'Struct{B=1}', 'An operand of - is null'],
    ['TRANSFORM(ARRAY[1, NULL], x => x + 1)', 'null', 'An operand of + is null'],
    ['CAST(price AS DECIMAL(2, 1)) IS NULL', 'true', 'Numeric field overflow'],
    ["CAST('2023-02-29' AS DATE)", 'null', 'is not a valid DATE'],
    ["CAST('2147483648' AS INT)", 'null', 'is not a valid INTEGER'],
    ["CAST('1e999999999' AS DECIMAL(5, 2))", 'null', 'is not a valid DECIMAL'],
    ['GENERATE_SERIES(1, 2147483647)', 'null', 'more than 1000000 elements'],
    ["LPAD('', 2147483647, 'x')", 'null', 'the limit is 16777216'],
    ["REDUCE(GENERATE_SERIES(1, 64), 'x', (s, n) => s + s)", 'null', 'the limit is 16777216'],
    ['TRANSFORM(GENERATE_SERIES(1, 9999), a => ARRAY_LENGTH(GENERATE_SERIES(1, 9999)))', 'null', 'steps for this row'],
  ])('%s is %s and is logged', (sql, expected, message) => {
    const own = new Evaluator(functions)
    expect(own.evaluate(sql, COLUMNS)).toBe(expected)
    expect(own.errors[0]).toContain(message)
  })

  it('fails each column of a projection on its own', () => {
    const { row } = evaluator.bind('1', COLUMNS)
    const bounds = ['quantity', 'missing * 2', 'quantity * 2'].map((sql) => evaluator.bind(sql, COLUMNS).bound)
    expect(compileProjection(bounds, evaluator.environment)(row)).toEqual([3, null, 6])
  })

  it('throws from a strict expression, even inside a cast', () => {
    const run = compileStrict(evaluator.bind("ARRAY[CAST('x' AS INT)]").bound, evaluator.environment)
    expect(() => run([])).toThrow("'x' is not a valid INTEGER")
  })

  it.each(
    readTable(`
    quantity = '3' ==> type-mismatch
    tags < tags ==> type-mismatch
    created > 'soon' ==> type-mismatch
    quantity IN (1, 'one') ==> type-mismatch
    CASE WHEN TRUE THEN 1 ELSE 'x' END ==> type-mismatch
    quantity = NULL ==> untyped-null
    quantity + NULL ==> untyped-null
    ARRAY[NULL] ==> untyped-null
    CAST(id AS TIMESTAMP) ==> invalid-cast
    address->town ==> unknown-field
    STRUCT(a := 1, a := 2) ==> duplicate-name
    SUBSTRNG('a', 1) ==> unknown-function
    LEN(1) ==> invalid-arguments
    FILTER(tags, x => 1) ==> invalid-arguments
    GREATEST(quantity, id) ==> ambiguous-call
    SUM(quantity) ==> invalid-aggregate
    CAST(1 AS DECIMAL(600, 0)) * CAST(1 AS DECIMAL(600, 0)) ==> limit-exceeded
  `),
  )('rejects %s as %s, with a position', (sql, code) => {
    expect(() => evaluator.bind(sql, COLUMNS)).toThrow(
      expect.objectContaining({ code, position: expect.objectContaining({ line: 1 }) }),
    )
  })

  it('converts inserted literals only if nothing is lost', () => {
    const insert = (sql: string, type = decimalType(4, 2)) =>
      formatValue(
        compileStrict(
          bindAs(parseExpression(sql), type, () => undefined, functions),
          evaluator.environment,
        )([]),
        type,
      )
    expect(insert('7')).toBe('7.00')
    expect(insert("'2024-02-29'", TIMESTAMP)).toBe('2024-02-29T00:00:00.000')
    expect(insert('STRUCT(ids := ARRAY[1])', structType([{ name: 'IDS', type: arrayType(BIGINT) }]))).toBe(
      'Struct{IDS=[1]}',
    )
    for (const sql of ['1.234', '100', 'TRUE']) expect(() => insert(sql)).toThrow(SqlError)
    expect(() => insert('2147483648', INTEGER)).toThrow(SqlError)
  })
})

describe('large expressions', () => {
  it('runs the deepest expressions that the parser accepts', () => {
    expect(evaluator.evaluate(Array(499).fill('quantity').join(' + '), COLUMNS)).toBe('1497')
    expect(evaluator.evaluate(Array(499).fill("'x'").join(' || '))).toHaveLength(499)
    expect(evaluator.evaluate(Array(498).fill('tags[1]').join(' || '), COLUMNS)).toHaveLength(498)
    expect(evaluator.evaluate(`${'ABS('.repeat(190)}quantity${')'.repeat(190)}`, COLUMNS)).toBe('3')
  })

  it('runs long lists and chains', { tags: 'slow' }, () => {
    const numbers = Array.from({ length: 100_000 }, (_, index) => index)
    expect(evaluator.evaluate(`n IN (${numbers.join()})`, { N: '99999' })).toBe('true')
    const chain = numbers.slice(0, 3000).map((number) => `n = ${number}`)
    expect(evaluator.evaluate(chain.join(' OR '), { N: '2999' })).toBe('true')
  })

  it('rejects lambdas that double the size of a type', () => {
    const sql = `${'TRANSFORM('.repeat(40)}ARRAY[1]${', x => STRUCT(a := x, b := x))'.repeat(40)}`
    expect(() => evaluator.bind(sql)).toThrow('has more than 10000 parts')
  })
})
