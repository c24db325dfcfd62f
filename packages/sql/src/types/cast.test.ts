import { expect, test } from 'vitest'
import { Evaluator, readTable } from '../expressions/testing/evaluate.ts'

// Each line has a type, and then its inputs with their results. An input without a result is not valid.
test.each(
  readTable(`
    INT ==> ' +7 '=7 | '-2147483648'=-2147483648 | '1.0' | '' | -2.9=-2 | 4294967297.5=1 | 4294967298=2 | -1E30=-2147483648 | 0E0/0=0
    BIGINT ==> '-9223372036854775808'=-9223372036854775808 | '9223372036854775807'=9223372036854775807 | '9007199254740993'=9007199254740993
    BIGINT ==> '9223372036854775808' | '-9223372036854775809' | '1e3' | -2.9=-2 | 2.9E0=2 | 0E0/0=0 | -1E18=-1000000000000000000 | POWER(2, 63)=9223372036854775807
    DOUBLE ==> '1.5f'=1.5 | '-Infinity'=-Infinity | '1,5' | 9007199254740993=9.007199254740992E15 | 0.00000000000000000000001=1.0E-23 | 900719925474099.27=9.007199254740992E14
    DECIMAL(2, 1) ==> 9.94=9.9 | 9.95 | -9.95 | 0.25=0.3 | -0.24=-0.2 | 0.15E0=0.2 | '0.05'=0.1 | 9=9.0 | 10 | 'x'
    DECIMAL(9, 0) ==> 999999999=999999999 | 1000000000
    DECIMAL(18, 0) ==> 1000000000000000000
    BOOLEAN ==> 'T'=true | 'no'=false | ''=false | 'truest'=false
    BYTES ==> 'YQ'=YQ== | 'YWJj' + CHR(10) + 'YQ'=YWJjYQ== | 'YWJjY' | 'Y*'
    DATE ==> '2020'=2020-01-01 | '0000-02'=0000-02-01 | '-0001'=-0001-01-01 | '9999'=9999-01-01 | '+10000'=+10000-01-01 | '2020-13' | '20' | FROM_UNIXTIME(-1)=1969-12-31
    TIME ==> '23:59:59'=23:59:59 | '01'=01:00 | '01:02:00.999'=01:02 | '01:02:01'=01:02:01 | '24' | '00:60' | '00:00:60' | FROM_UNIXTIME(-1)=23:59:59
    TIMESTAMP ==> '2020T01:02:03.4Z'=2020-01-01T01:02:03.400 | '2020T00:00:00.1239-0130'=2020-01-01T01:30:00.123 | '2020T24:01' | '2020T01+x' | FROM_DAYS(1)=1970-01-02T00:00:00.000
    MAP<INT, ARRAY<INT>> ==> MAP('1' := ARRAY['2', NULL])={1=[2, null]}
  `),
)('casts to %s: %s', (type, cases) => {
  for (const one of cases.split(' | ')) {
    const [, input, result] = /^(.*?)(?:(?<!:)=(.*))?$/.exec(one)!
    const evaluator = new Evaluator()
    expect([evaluator.evaluate(`CAST(${input} AS ${type})`), evaluator.errors.length], one).toEqual([
      result ?? 'null',
      result ? 0 : 1,
    ])
  }
})

const bytes = (hex: string) => `TO_BYTES('${hex}', 'hex')`
const ordered = [
  ['-1', '0', '2'],
  ['-9007199254740993', '9007199254740992', '9007199254740993'],
  ['-1.5', '1.25', '10.0'],
  ['-1E0', '0E0', '1E0 / 0'],
  ["''", "'B'", "'a'"],
  ['80', '01', '0100'].map(bytes),
  ['FROM_DAYS(-1)', 'FROM_DAYS(0)', 'FROM_DAYS(1)'],
]
const unordered = [
  ['ARRAY[1]', 'ARRAY[1, NULL]', 'ARRAY[1, 2]'],
  ['ARRAY[0E0 / 0]', 'ARRAY[1E0]', 'ARRAY[1E0, 1E0]'],
  ["MAP('a' := 1)", "MAP('b' := 1)", "MAP('a' := 1, 'b' := 1)"],
  ['MAP(1.5 := 1)', 'MAP(1.5 := 2)', 'MAP(2.5 := 1)'],
  ['1.5', '2.5', 'CAST(NULL AS DECIMAL(2, 1))'].map((one) => `STRUCT(f := ${one})`),
  ['01', '02', ''].map((one) => `ARRAY[${bytes(one)}]`),
]

test.each([...ordered, ...unordered])('%s, %s and %s equal only themselves', (...values) => {
  for (const A of values) {
    for (const B of values) {
      const tests =
        'a = b, NOT a != b, a IS NOT DISTINCT FROM b, NOT a IS DISTINCT FROM b, a IN (b), ARRAY_LENGTH(ARRAY_DISTINCT(ARRAY[a, b])) = 1, ARRAY_LENGTH(MAP_KEYS(MAP(a := 1, b := 2))) = 1'
      expect(new Evaluator().evaluate(`ARRAY_DISTINCT(ARRAY[${tests}])`, { A, B }), `${A}, ${B}`).toBe(`[${A === B}]`)
    }
  }
})

test.each(ordered)('%s < %s < %s', (...values) => {
  for (const [a, A] of values.entries()) {
    for (const [b, B] of values.entries()) {
      const result = new Evaluator().evaluate(
        'ARRAY[a < b, a <= b, a > b, a >= b, a BETWEEN b AND b, ARRAY_MAX(ARRAY[a, NULL, b]) = a]',
        { A, B },
      )
      expect(JSON.parse(result), `${A}, ${B}`).toEqual([a < b, a <= b, a > b, a >= b, a === b, a >= b])
    }
  }
})

test.each(['0E0 / 0, 0E0, -0E0, 1E0', '-0E0, 0E0 / 0, 1E0, 0E0', '1E0, 0E0, 0E0 / 0, -0E0'])(
  'sorts %s as Java does',
  (values) => {
    expect(new Evaluator().evaluate(`ARRAY_SORT(ARRAY[${values}])`)).toBe('[-0.0, 0.0, 1.0, NaN]')
  },
)
