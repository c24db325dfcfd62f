import { decimalType, int64Types, namedTypes, type ScalarType, scalarTypes } from './scalar-type.ts'

/** Lists the types by name, with two examples of a decimal, for the reference page and the test of all pairs. */
export function listScalarTypes(): (readonly [name: string, type: ScalarType])[] {
  const { number, date: _date, ...plain } = scalarTypes
  return [
    ...Object.entries(plain),
    ['decimal(9, 2)', decimalType(2, 9)],
    ['decimal(20, 0)', decimalType(0, 20)],
    ['JSON number', number],
    ...[...namedTypes].map(([name, type]) => [name!, type] as const),
    ...[...int64Types].filter(([name]) => name !== 'uint64').map(([name, type]) => [String(name), type] as const),
  ]
}
