import { SqlDecimal } from '../../types/decimal.ts'
import type { Value } from '../../types/value.ts'
import {
  BACKSLASH,
  CLOSING_BRACE,
  COMMA,
  EXACT_DIGITS,
  isDigitWord,
  isPlainWord,
  OPENING_BRACE,
  POINT,
  POWERS_OF_TEN,
  parseDigitWord,
  QUOTE,
  SPACE,
  ZERO,
} from './json-bytes.ts'
import * as Kind from './json-kind.ts'
import type { JsonShape, LayoutReader, Property } from './json-shape.ts'

/** What a layout's reader needs from the scanner. The bytes hold the record, followed by a word of zeros. */
export interface LayoutInput {
  readonly bytes: Uint8Array
  readonly view: DataView
  /** Returns the string of some ASCII bytes. */
  ascii(start: number, end: number): string
  /** Reads any value in the general way, or skips it if it has no shape. */
  readAt(position: number, shape: JsonShape | undefined): Value
  /** Returns the position after the value that `readAt` has read. */
  position(): number
}

const SKIP_SPACE = `if (bytes[at] === ${SPACE}) at++;`
const IS_AT_END = `((next = bytes[at]) === ${COMMA} || next === ${CLOSING_BRACE})`
const ADD_DIGITS = `for (; (next = bytes[at] - ${ZERO}) >= 0 && next < 10; at++) digits = digits * 10 + next;`
const INTEGER = `digits = 0;
  for (; isDigitWord(next = view.getInt32(at, true)); at += 4) digits = digits * 10000 + parseDigitWord(next);
  ${ADD_DIGITS}
  count = at - start;`
const IS_INTEGER = `count > 0 && (count === 1 || bytes[start] !== ${ZERO})`
const FRACTION = `scale = 0;
  if (bytes[at] === ${POINT}) { at++; ${ADD_DIGITS} scale = at - start - count - 1 || ${EXACT_DIGITS}; }`
const PLAIN_STRING = `if (bytes[at] === ${QUOTE}) {
    for (at++; isPlainWord(view.getInt32(at, true)); at += 4);
    while ((next = bytes[at]) !== ${QUOTE} && next >= ${SPACE} && next < 128 && next !== ${BACKSLASH}) at++;
  }`

/**
 * Compiles a reader for the objects that have exactly these properties, in this order. Names become comparisons with
 * constants, and common values are read in place. The source consists only of fixed fragments and of numbers.
 */
export function compileLayout(shape: JsonShape, properties: readonly Property[], input: LayoutInput): LayoutReader {
  const steps = properties.map(({ token, index }, ordinal) => {
    const inGeneral = `{ v${ordinal} = readAt(start, ${index < 0 ? 'undefined' : `shapes[${index}]`}); at = position(); }`
    const common = index < 0 ? undefined : describeCommonValue(shape.children[index]!)
    return `if (bytes[at++] !== ${ordinal === 0 ? OPENING_BRACE : COMMA}) return;
      ${SKIP_SPACE}
      if (!(${token.toCondition('view', 'at')})) return;
      at += ${token.sizeBytes};
      ${SKIP_SPACE}
      start = at;
      let v${ordinal};
      ${common ? `${common.scan} if (${common.condition}) v${ordinal} = ${common.value}; else` : ''} ${inGeneral}`
  })
  const fields = shape.children.map((_, field) => properties.findIndex(({ index }) => index === field))
  const names = {
    ...input,
    shapes: shape.children,
    isDigitWord,
    isPlainWord,
    parseDigitWord,
    SqlDecimal,
    POWERS_OF_TEN,
  }
  const source = `'use strict';
    const { ${Object.keys(names).join(', ')} } = names;
    return (at, end) => {
      let start = 0, next = 0, digits = 0, count = 0, scale = 0;
      at |= 0;
      ${steps.join('\n')}
      if (bytes[at] === ${CLOSING_BRACE} && at + 1 === end)
        return [${fields.map((ordinal) => (ordinal < 0 ? 'null' : `v${ordinal}`)).join(', ')}];
    };`
  return new Function('names', source)(names)
}

/** Returns the code that scans the usual form of a value, checks that it has this form, and creates the value. */
function describeCommonValue({ kind, max, scale, isUnused }: JsonShape) {
  const form = (scan: string, condition: string, value: string) => ({
    scan,
    condition,
    value: isUnused ? 'null' : value,
  })
  if (kind === Kind.STRING) return form(PLAIN_STRING, `bytes[at++] === ${QUOTE}`, 'ascii(start + 1, at - 1)')
  if (kind > Kind.DECIMAL) return undefined
  const isNumber = `${IS_INTEGER} && ${IS_AT_END}`
  if (kind === Kind.DOUBLE)
    return form(INTEGER + FRACTION, `${isNumber} && count + scale <= ${EXACT_DIGITS}`, 'digits / POWERS_OF_TEN[scale]')
  const isExact = `${isNumber} && count <= ${EXACT_DIGITS - scale}`
  if (kind !== Kind.DECIMAL)
    return form(INTEGER, max < 10 ** EXACT_DIGITS ? `${isExact} && digits <= ${max}` : isExact, 'digits')
  return form(
    INTEGER + FRACTION,
    `${isExact} && scale <= ${+scale} && (digits *= POWERS_OF_TEN[${+scale} - scale]) <= ${max}`,
    // V8 converts a 32-bit integer without calling its runtime.
    `new SqlDecimal(digits < 2 ** 31 ? BigInt(digits | 0) : BigInt(digits), ${+scale})`,
  )
}
