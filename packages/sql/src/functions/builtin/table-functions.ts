import { EvaluationError } from '../../types/evaluation-error.ts'
import type { Value } from '../../types/value.ts'
import { type ScalarDefinition, strict } from '../definition.ts'
import { spendSteps } from '../work-limit.ts'

/** The most non-null elements for CUBE_EXPLODE, each of which doubles the number of rows. */
export const MAX_CUBE_ELEMENTS = 16

export const TABLE_FUNCTIONS: ScalarDefinition[] = [
  {
    kind: 'table',
    name: 'EXPLODE',
    description: 'Returns one row for each element of an array.',
    overloads: [strict('array ARRAY<T>', 'T', (array: Value[]) => array)],
  },
  {
    kind: 'table',
    name: 'CUBE_EXPLODE',
    description: 'Returns one row for each way of replacing elements of an array with null.',
    overloads: [strict('array ARRAY<T>', 'ARRAY<T>', explodeCube)],
  },
]

function explodeCube(array: Value[]): Value[][] {
  const count = array.filter((element) => element !== null).length
  if (count > MAX_CUBE_ELEMENTS) {
    throw new EvaluationError(`CUBE_EXPLODE takes at most ${MAX_CUBE_ELEMENTS} non-null elements, but got ${count}.`)
  }
  spendSteps(2 ** count * array.length)
  return Array.from({ length: 2 ** count }, (_, mask) => {
    let bit = count
    return array.map((element) => (element !== null && (mask >> --bit) & 1 ? element : null))
  })
}
