/** PostgreSQL's arrays of one dimension. */
import { callOf } from '../../syntax/expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import { formatPostgresType, type PostgresType } from '../../types/postgres-type.ts'
import { literalAt, type Rule, rejectArgument } from './site.ts'
import {
  BOOL,
  bigintOf,
  coerce,
  INT4,
  postgres,
  requireEquality,
  TEXT,
  type Translation,
  type Typed,
  textOf,
  unify,
} from './typed.ts'

export function arrayOf(element: PostgresType): PostgresType & { readonly kind: 'array' } {
  if (element.kind === 'array' || element.kind === 'duration')
    throw rejectDifference('other', undefined, `An array of ${formatPostgresType(element)} values`)
  return { kind: 'array', element }
}

function elementOf({ node, type }: Typed): PostgresType {
  if (type.kind === 'array') return type.element
  throw rejectDifference('other', node.position, `Using this ${formatPostgresType(type)} as an array`)
}

/** Converts a value for a comparison with the elements of an array, which keep their own type. */
function toElement(array: Typed, value: Typed, translation: Translation) {
  const element = elementOf(array)
  if (element.kind === 'numeric' || element.kind === 'opaque')
    throw rejectDifference('other', array.node.position, `Searching an array of ${formatPostgresType(element)} values`)
  return requireEquality(coerce(value, element, translation))
}

export function buildArray(given: readonly Typed[], translation: Translation): Typed {
  if (given.length === 0) throw rejectDifference('other', undefined, 'ARRAY[] without a cast')
  const values = unify(given, translation)
  return { node: { kind: 'array', elements: values.map(({ node }) => node) }, type: arrayOf(values[0]!.type) }
}

export function pickElement(array: Typed, position: Typed, translation: Translation): Typed {
  const type = elementOf(array)
  // A sync does not send the lower bound of an array, so that is known only for one that the query has built.
  if (array.node.kind === 'column') throw rejectDifference('other', undefined, 'A subscript of a column')
  return { node: postgres('ELEMENT', array.node, coerce(position, INT4, translation).node), type }
}

export function searchArray(array: Typed, value: Typed, translation: Translation): Typed {
  return { node: postgres('CONTAINS', array.node, toElement(array, value, translation)), type: BOOL }
}

function countElements(array: Typed): Typed {
  elementOf(array)
  return { node: postgres('CARDINALITY', array.node), type: INT4 }
}

export const ARRAY_FUNCTIONS: Readonly<Record<string, Rule>> = {
  cardinality: [1, 1, (_site, array) => countElements(array)],
  array_length: [
    2,
    2,
    (site, array) => {
      if (literalAt(site, 1, 'number') !== '1') throw rejectArgument(site, 'another dimension than 1')
      return { node: callOf('NULLIF', countElements(array).node, bigintOf(0)), type: INT4 }
    },
  ],
  array_remove: [
    2,
    2,
    ({ translation }, array, value) => {
      const removed =
        value.node.kind === 'null'
          ? coerce(value, elementOf(array), translation).node
          : toElement(array, value, translation)
      return { node: postgres('REMOVE', array.node, removed), type: array.type }
    },
  ],
  array_to_string: [
    2,
    2,
    (site, array, separator) => {
      const element = elementOf(array)
      if (!['text', 'enum', 'uuid', 'date'].includes(element.kind))
        throw rejectArgument(site, formatPostgresType(array.type))
      return {
        node: postgres('JOIN_ARRAY', array.node, coerce(separator, TEXT, site.translation).node),
        type: textOf([element]),
      }
    },
  ],
}
