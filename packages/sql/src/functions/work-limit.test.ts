import { expect, test } from 'vitest'
import { Evaluator } from '../expressions/testing/evaluate.ts'
import { checkElementCount, checkLength, MAX_STEPS_PER_ROW, spendSteps } from './work-limit.ts'

const evaluator = new Evaluator()
const TEXT = "LPAD('', 32, 'a')"
const COLUMNS = {
  S: TEXT,
  B: `TO_BYTES(${TEXT}, 'utf8')`,
  A: 'ARRAY[1, 2, 3]',
  M: `MAP(${TEXT} := ARRAY[${TEXT}])`,
  R: `STRUCT(f := ${TEXT})`,
}

function expectSpent(steps: number): void {
  expect(() => spendSteps(MAX_STEPS_PER_ROW - steps)).not.toThrow()
  expect(() => spendSteps(1)).toThrow('more than 10000000 steps')
}

test.each([
  ['LEN(s)', 0],
  ['UCASE(s)', 4],
  ["TO_BYTES(s, 'utf8')", 4],
  ['AS_VALUE(a)', 3],
  ['AS_VALUE(m)', 1],
  ['1 / 0', 1000],
  ['m[s]', 0],
  ['a[1]', 0],
  ['MAP(1.5 := s)[1.5]', 1 + 4],
  ['ARRAY_SORT(a)', 6 + 3],
  ['MASK(s)', 32 + 4],
  ["REPLACE(s, 'a', '')", 8],
  ['INSTR(s, s)', 4],
  ['INSTR(s, s, -1)', 8 + 4],
  ['IS_JSON_STRING(s)', 8],
  ["JSON_ARRAY_LENGTH('[1,2,34]')", 2],
  ["CONVERT_TZ('2020', 'UTC', 'UTC')", 400],
  ["PARSE_TIME('1', 'H')", 200],
  ["s LIKE '%aaaaaaaa_b%'", 25 * 4],
  ['TRANSFORM(a, x => x)', 3 + 3],
  ['TRANSFORM(a, x => ABS(x))', 3 * 3 + 3],
  ['TRANSFORM(a, x => s)', 3 * 5 + 3],
  ['TRANSFORM(a, x => b)', 3 * 5 + 3],
  ["TRANSFORM(a, x => '12345678')", 3 * 2 + 3],
  ['TRANSFORM(a, x => m)', 3 * 11 + 3],
  ['TRANSFORM(a, x => r->f)', 3 * 6 + 3],
  ['TRANSFORM(a, x => m IS NULL)', 3 * 2 + 3],
  ['TRANSFORM(a, x => s + s)', 3 * 11 + 3],
  ['ARRAY_LENGTH(TRANSFORM(a, x => x)) + LEN(s)', 6],
])('%s takes %i steps', (sql, steps) => {
  evaluator.evaluate(sql, COLUMNS)
  expectSpent(steps)
})

test('an expression pays for the values that it reads after its first 200 nodes', () => {
  evaluator.evaluate(`ARRAY[${Array(202).fill('s').join()}]`, COLUMNS)
  expectSpent(3 * 4)
})

test('a cube pays for every element of every row', () => {
  evaluator.explode('CUBE_EXPLODE(ARRAY[1, 2, NULL])')
  expectSpent(4 * 3)
})

test('a search with a regular expression takes steps', () => {
  evaluator.evaluate("REGEXP_EXTRACT('(a|b)*[cd]', s)", { S: "LPAD('', 300, 'a')" })
  expect(() => spendSteps(MAX_STEPS_PER_ROW)).toThrow('steps')
})

test('a result may be exactly as large as the limit', () => {
  expect(() => [checkLength(2 ** 24), checkElementCount(1_000_000)]).not.toThrow()
  expect(() => checkElementCount(1_000_001)).toThrow('more than 1000000 elements')
})

test.each([
  ["CONCAT(h, h, 'a')", '16777217 characters'],
  ["CONCAT_WS('a', h, h)", '16777217 characters'],
  ["REGEXP_REPLACE('bxx', 'x', h)", '16777217 characters'],
  ["SPLIT(h, '')", 'more than 1000000 elements'],
])('%s is too large', (sql, message) => {
  const own = new Evaluator()
  expect(own.evaluate(`${sql} IS NULL`, { H: "LPAD('', 8388608, 'a')" })).toBe('null')
  expect(own.errors).toEqual([expect.stringContaining(message)])
})
