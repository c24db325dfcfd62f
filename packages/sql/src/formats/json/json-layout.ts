import {
  compileLayoutReader,
  EXACT_DIGITS,
  type JsonCursor,
  type Members,
  type UsualValue,
} from '@ottla/java-compat/json-core'
import { SqlDecimal } from '../../types/decimal.ts'
import type { Value } from '../../types/value.ts'
import * as Kind from './json-kind.ts'
import type { JsonShape, LayoutReader, Property } from './json-shape.ts'

/** A span is one small integer: its start, shifted by this many bits, and its end. */
export const SPAN_BITS = 13

/**
 * Compiles a reader for the objects that have exactly these properties, in this order. `read` reads an unusual value
 * at the cursor, or skips a value that has no shape. Each `copied` field becomes a span, or else an array with its value.
 */
export function compileLayout(
  { children: shapes }: JsonShape,
  properties: readonly Property[],
  cursor: JsonCursor,
  read: (shape?: JsonShape) => Value,
  copied: readonly number[] = [],
): LayoutReader {
  const ordinals = shapes.map((_, field) => properties.findIndex(({ index }) => index === field))
  const results = ordinals.map((at, field) => (at >= 0 ? `v${at}` : copied.includes(field) ? '[null]' : 'null'))
  let object: Members = { result: `[${results}]`, next: new Map() }
  for (const { token, index } of properties.toReversed()) {
    const shape = shapes[index]
    const [usual, other] = [shape && describeUsualValue(shape), shape ? `read(shapes[${index}])` : 'read()']
    const value = copied.includes(index)
      ? { usual: { ...usual!, result: `start << ${SPAN_BITS} | at` }, other: `[${other}]` }
      : { usual, other }
    object = { next: new Map([[token, { ...object, token, value }]]) }
  }
  return compileLayoutReader({ object, other: 'undefined' }, cursor, { read, shapes, SqlDecimal }) as LayoutReader
}

function describeUsualValue({ kind, max, scale, isUnused }: JsonShape): UsualValue | undefined {
  const ifUsed = (result: string) => (isUnused ? 'null' : result)
  if (kind === Kind.STRING) return { form: 'string', result: ifUsed('cursor.sliceAscii(start + 1, at - 1)') }
  if (kind > Kind.DECIMAL) return undefined
  if (kind === Kind.DOUBLE) return { form: 'decimal', result: ifUsed('digits / POWERS_OF_TEN[scale]') }
  // Without a condition, V8 does not compute the digits of a column that is not needed.
  const condition = max < 10 ** EXACT_DIGITS ? `digits <= ${max}` : 'true'
  if (kind !== Kind.DECIMAL) return { form: 'integer', condition, result: ifUsed('digits') }
  return {
    form: 'decimal',
    condition: `count <= ${EXACT_DIGITS - scale} && scale <= ${+scale} && (digits *= POWERS_OF_TEN[${+scale} - scale]) <= ${max}`,
    // V8 converts a 32-bit integer without calling its runtime.
    result: ifUsed(`new SqlDecimal(digits < 2 ** 31 ? BigInt(digits | 0) : BigInt(digits), ${+scale})`),
  }
}
