import { JsonNumber } from '@ottla/java-compat/json'
import { isMultiple, isReasonable } from '../json-schema/decimal.ts'
import { type Check, isRecord, listOf, type Site } from './check.ts'
import { plainValue, ValueSet } from './equality.ts'
import { Pattern } from './pattern.ts'

/** Returns the test for a `format`, or `undefined` if the format is only an annotation. */
export type Formats = (name: string) => ((value: unknown) => boolean) | undefined

const typeTests: ReadonlyMap<unknown, (value: unknown) => boolean> = new Map([
  ['null', (value: unknown) => value === null],
  ['boolean', (value: unknown) => typeof value === 'boolean'],
  ['string', (value: unknown) => typeof value === 'string'],
  ['number', (value: unknown) => typeof value === 'number'],
  ['integer', Number.isInteger],
  ['array', Array.isArray],
  ['object', isRecord],
])

/** Compiles the keywords that have no subschemas and apply to any value, to numbers or to strings. */
export function* scalarChecks(site: Site, formats: Formats | undefined): Generator<Check> {
  const type = site.get('type')
  if (type !== undefined) yield typeCheck(site, listOf(type) ?? [type])
  const [constant, choices] = [site.get('const', 6), listOf(site.get('enum'))]
  if (constant !== undefined) yield memberCheck([plainValue(constant)], 'must be equal to constant')
  if (choices !== undefined) yield memberCheck(choices.map(plainValue), 'must be equal to one of the allowed values')
  yield* numberChecks(site)
  yield* stringChecks(site)
  const format = site.get('format')
  const test = typeof format === 'string' ? formats?.(format) : undefined
  if (test !== undefined)
    yield (value, run) =>
      test(typeof value === 'string' ? run.scan(value) : value) || run.fail(`must match format "${format}"`)
}

function typeCheck(site: Site, declared: readonly unknown[]): Check {
  // `nullable` comes from OpenAPI, whose schemas are often registered as they are.
  const names = site.get('nullable') === true ? [...declared, 'null'] : declared
  const tests = names.map((name) => {
    const test = typeTests.get(name)
    if (test === undefined) throw new TypeError(`the schema has the unknown type ${JSON.stringify(name)}`)
    return test
  })
  const message = `must be ${names.join()}`
  // The most common types get functions of their own, in which the test is inlined.
  switch (names.join()) {
    case 'string':
      return (value, run) => typeof value === 'string' || run.fail(message)
    case 'number':
      return (value, run) => typeof value === 'number' || run.fail(message)
    case 'integer':
      return (value, run) => Number.isInteger(value) || run.fail(message)
    case 'object':
      return (value, run) => isRecord(value) || run.fail(message)
    case 'array':
      return (value, run) => Array.isArray(value) || run.fail(message)
    default:
      return (value, run) => tests.some((test) => test(value)) || run.fail(message)
  }
}

function memberCheck(values: readonly unknown[], message: string): Check {
  const allowed = new ValueSet()
  for (const value of values) allowed.add(value)
  if (values.some((value) => typeof value === 'object' && value !== null)) {
    return (value, run) => allowed.has(run.scan(value)) || run.fail(message)
  }
  return (value, run) => allowed.has(value) || run.fail(message)
}

function* numberChecks(site: Site): Generator<Check> {
  // In draft 4, `exclusiveMaximum: true` makes `maximum` exclusive.
  const limitsOf = (inclusive: string, exclusive: string) =>
    site.get(exclusive) === true
      ? [undefined, site.number(inclusive)]
      : [site.number(inclusive), site.number(exclusive)]
  const [max, below] = limitsOf('maximum', 'exclusiveMaximum')
  const [min, above] = limitsOf('minimum', 'exclusiveMinimum')
  if (max !== undefined)
    yield (value, run) => typeof value !== 'number' || value <= max || run.fail(`must be <= ${max}`)
  if (min !== undefined)
    yield (value, run) => typeof value !== 'number' || value >= min || run.fail(`must be >= ${min}`)
  if (below !== undefined) {
    yield (value, run) => typeof value !== 'number' || value < below || run.fail(`must be < ${below}`)
  }
  if (above !== undefined) {
    yield (value, run) => typeof value !== 'number' || value > above || run.fail(`must be > ${above}`)
  }
  const divisor = site.get('multipleOf')
  if (divisor instanceof JsonNumber && isReasonable(divisor)) {
    const test = multipleTest(divisor)
    yield (value, run) => typeof value !== 'number' || test(value) || run.fail(`must be multiple of ${divisor.text}`)
  }
}

/** Compiles `multipleOf`. Numbers are compared as decimals, so 19.99 is a multiple of 0.01. */
function multipleTest(divisor: JsonNumber): (value: number) => boolean {
  const exactly = (value: number) => Number.isFinite(value) && isMultiple(new JsonNumber(String(value)), divisor)
  const [, whole, fraction = ''] = /^(\d{1,7})(?:\.(\d{1,8}))?$/.exec(divisor.text) ?? []
  if (whole === undefined) return exactly
  const [scale, step] = [10 ** fraction.length, Number(whole + fraction)]
  return (value) => {
    // Fast path: scale the value to an integer and test the remainder. The integer is exact if it has at most 15
    // digits, because no two such decimals convert to the same double.
    const scaled = Math.round(value * scale)
    return Math.abs(scaled) < 1e15 && scaled / scale === value ? scaled % step === 0 : exactly(value)
  }
}

function* stringChecks(site: Site): Generator<Check> {
  const [max, min, source] = [site.number('maxLength'), site.number('minLength'), site.get('pattern')]
  // Lengths count code points. A string has at least half as many code points as UTF-16 units.
  if (max !== undefined) {
    yield (value, run) =>
      typeof value !== 'string' ||
      value.length <= max ||
      countCodePoints(run.scan(value)) <= max ||
      run.fail(`must NOT have more than ${max} characters`)
  }
  if (min !== undefined) {
    yield (value, run) =>
      typeof value !== 'string' ||
      value.length >= 2 * min ||
      countCodePoints(run.scan(value)) >= min ||
      run.fail(`must NOT have fewer than ${min} characters`)
  }
  if (typeof source === 'string') {
    const pattern = new Pattern(source)
    yield (value, run) =>
      typeof value !== 'string' || pattern.test(run.scan(value)) || run.fail(`must match pattern "${source}"`)
  }
}

function countCodePoints(text: string): number {
  let count = 0
  for (let index = 0; index < text.length; index += text.codePointAt(index)! > 0xffff ? 2 : 1) count++
  return count
}
