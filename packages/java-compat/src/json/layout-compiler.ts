import * as Byte from './json-bytes.ts'
import { EXACT_DIGITS, isDigitWord, POWERS_OF_TEN, parseDigitWord, skipPlainBytes } from './json-bytes.ts'
import type { JsonCursor } from './json-cursor.ts'
import type { JsonToken } from './json-token.ts'

/** The values to expect at one path. All strings are JavaScript expressions, so input must be escaped to enter them. */
export interface Layout {
  object?: Members
  items?: Layout
  readonly usual?: UsualValue | undefined
  /** Reads any other value at the position of `cursor`. The result undefined rejects the record. */
  readonly other: string
}

/** A node in the tree of an object's names: the ways in which the object can go on after the names that lead here. */
export interface Members {
  /** Builds the result from the values `v0`, `v1` and so on, if the object may end here. */
  result?: string
  /** Each token has the bytes from a name's opening quote to its colon. */
  readonly next: Map<unknown, Members & { readonly token: JsonToken; readonly value: Layout }>
}

/**
 * A member that is read without a call. A `string` is ASCII without escapes, and is between `start` and `at` with its
 * quotes. A number has no sign, and sets the exact `digits`, of which `count` are before the point and `scale` after it.
 */
export interface UsualValue {
  readonly form: 'string' | 'integer' | 'decimal'
  readonly condition?: string
  readonly result: string
}

const isNext = (character: string) => `bytes[at] === ${character.charCodeAt(0)}`
const SKIP_SPACE = `if (${isNext(' ')}) at++;`
const ADD_DIGITS = `for (; (next = bytes[at] - ${Byte.ZERO}) >= 0 && next < 10; at++) digits = digits * 10 + next;`
const INTEGER = `digits = scale = 0;
  for (; isDigitWord(next = view.getInt32(at, true)); at += 4) digits = digits * 10000 + parseDigitWord(next);
  ${ADD_DIGITS}
  count = at - start;`
const FRACTION = `if (${isNext('.')}) { at++; ${ADD_DIGITS} scale = at - start - count - 1 || ${EXACT_DIGITS}; }`
const IS_NUMBER = `count > 0 && (count === 1 || bytes[start] !== ${Byte.ZERO}) && count + scale <= ${EXACT_DIGITS}
  && ((next = bytes[at]) === ${Byte.COMMA} || next === ${Byte.CLOSING_BRACE})`
const STRING = `if (${isNext('"')}) at = skipPlainBytes(view, at + 1);`
const FORMS = {
  string: { scan: STRING, check: `bytes[at++] === ${Byte.QUOTE}` },
  integer: { scan: INTEGER, check: IS_NUMBER },
  decimal: { scan: INTEGER + FRACTION, check: IS_NUMBER },
}

/**
 * Compiles a reader that compares names with constants, four bytes at a time. It moves the cursor past the value at `start`,
 * or returns undefined if that has another layout. The layout's expressions can use the properties of `scope`.
 */
export function compileLayoutReader(root: Layout, cursor: JsonCursor, scope: object): (start: number) => unknown {
  const { bytes, view } = cursor
  const names = { ...scope, cursor, bytes, view, isDigitWord, skipPlainBytes, parseDigitWord, POWERS_OF_TEN }
  const functions: string[] = []
  const main = declareReader(root, functions)
  const source = `'use strict'; const { ${Object.keys(names)} } = names; ${functions.join('\n')} return ${main};`
  return new Function('names', source)(names)
}

function declareReader({ object, items, other }: Layout, functions: string[]): string {
  const body = `let start = 0, next = 0, digits = 0, count = 0, scale = 0;
    at |= 0;
    ${object ? `if (${isNext('{')}) { at++; ${generateMembers(object, 0, functions)} }` : ''}
    ${items ? `if (${isNext('[')}) { at++; ${generateItems(items, functions)} }` : ''}
    cursor.position = at;
    return ${other};`
  const name = `read${functions.length}`
  functions.push(`const ${name} = (at) => { ${body} };`)
  return name
}

function generateMembers({ result, next }: Members, ordinal: number, functions: string[]): string {
  const branches = [...next.values()].map(
    (member) => `if (${member.token.toCondition('view', 'at')}) {
      at += ${member.token.sizeBytes};
      ${generateValue(member.value, `v${ordinal}`, functions)}
      ${generateMembers(member, ordinal + 1, functions)}
    }`,
  )
  return `${result ? `if (${isNext('}')}) { cursor.position = at + 1; return ${result}; }` : ''}
    ${ordinal > 0 ? `if (bytes[at++] !== ${Byte.COMMA}) return;` : ''}
    ${SKIP_SPACE}
    ${branches.join('\n')}
    return;`
}

function generateItems(items: Layout, functions: string[]): string {
  return `const items = [];
    if (!(${isNext(']')})) for (;; at++) {
      ${generateValue(items, 'item', functions)}
      items.push(item);
      if (!(${isNext(',')})) break;
    }
    cursor.position = at + 1;
    return ${isNext(']')} ? items : undefined;`
}

function generateValue(layout: Layout, variable: string, functions: string[]): string {
  const { object, items, usual, other } = layout
  const form = usual && FORMS[usual.form]
  return `${SKIP_SPACE}
    start = at;
    let ${variable};
    ${form ? `${form.scan} if (${form.check} && ${usual.condition ?? true}) ${variable} = ${usual.result}; else` : ''} {
      ${variable} = ${object || items ? `${declareReader(layout, functions)}(start)` : `(cursor.position = start, ${other})`};
      if (${variable} === undefined) return;
      at = cursor.position;
    }`
}
