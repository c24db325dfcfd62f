import { compressionById } from '@ottla/protocol/compression'
import { controlTypeOf, shownBytes } from '@ottla/record-io'
import { UsageError } from '../errors/report.ts'
import { verbatim } from '../output/terminal-guard.ts'
import { bufferOf, forTerminal } from '../output/terminal-text.ts'
import { bytesModifier, numberModifier, timeModifier } from './format-modifiers.ts'
import type { ShownRecord } from './record-text.ts'

type Output = string | Uint8Array
type Piece = (record: ShownRecord) => Output

/**
 * Matches one token of a format string: a `%` field with an optional modifier, an escape, or plain text. Modifiers can
 * nest, as in `%h{%v{hex}}`.
 */
const TOKEN = /%([a-zA-Z[|\]])(?:\{((?:[^{}]|\{[^{}]*\})*)\})?|%([%{}])|\\(x[0-9a-fA-F]{2}|[ntr0\\])|([^%\\]+|\\)|%/gs
const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', 0: '\0', '\\': '\\' }
const FIELDS = '%t %p %o %k %K %v %V %s %S %R %h %H %d %T %i %c %e %x %y %a %[ %| %]'
const ORIGIN_LETTERS = 'exya[|]'

/** Compiles a kcat or rpk format string. On a terminal, control characters in records are escaped. */
export function compileFormat(format: string, isTerminal = false): (records: readonly ShownRecord[]) => Buffer {
  const pieces = piecesOf(format, isTerminal)
  return (records) => {
    const outputs: Output[] = []
    for (const record of records) for (const piece of pieces) outputs.push(piece(record))
    // The fields are escaped above, and the user's own text may have colors.
    return isTerminal ? verbatim(joined(outputs)) : joined(outputs)
  }
}

/**
 * Whether the format uses a batch or partition field, which is available only if records are read with their `origin`.
 */
export function needsOrigin(format: string): boolean {
  return [...format.matchAll(TOKEN)].some(
    ([, letter, modifier = '']) =>
      letter !== undefined && (letter === 'h' ? needsOrigin(modifier) : ORIGIN_LETTERS.includes(letter)),
  )
}

function joined(outputs: readonly Output[]): Buffer {
  let size = 0
  for (const one of outputs) size += typeof one === 'string' ? Buffer.byteLength(one) : one.length
  const whole = Buffer.allocUnsafe(size)
  let at = 0
  for (const one of outputs) {
    if (typeof one === 'string') at += whole.write(one, at)
    else {
      whole.set(one, at)
      at += one.length
    }
  }
  return whole
}

function piecesOf(format: string, isTerminal: boolean): Piece[] {
  return [...format.matchAll(TOKEN)].map(([, letter, modifier, sign, code, text]) => {
    if (letter !== undefined) return fieldOf(letter, modifier ?? '', isTerminal)
    const plain = sign ?? text ?? escapes[code ?? '']
    if (plain === undefined && code === undefined) {
      throw new UsageError(`--format: a % has no field after it; the fields are ${FIELDS}, and %% is a percent sign`)
    }
    const bytes = plain === undefined ? Buffer.from(code!.slice(1), 'hex') : Buffer.from(plain)
    return () => bytes
  })
}

function fieldOf(letter: string, modifier: string, isTerminal: boolean): Piece {
  const known = <T>(found: T | undefined): T => {
    if (found === undefined) throw new UsageError(`--format: {${modifier}} is not a valid modifier of %${letter}`)
    return found
  }
  const number = (get: (record: ShownRecord) => number, write = known(numberModifier(modifier))): Piece => {
    if (!isTerminal) return (record) => write(get(record))
    return (record) => forTerminal(Buffer.from(write(get(record))))
  }
  const bytes = (get: (record: ShownRecord) => Uint8Array | null): Piece => {
    const modify = modifier === '' ? undefined : known(bytesModifier(modifier))
    const write = isTerminal ? (raw: Buffer) => forTerminal(modify ? Buffer.from(modify(raw)) : raw) : modify
    return (record) => {
      const found = get(record)
      return found === null ? '' : write === undefined ? found : write(bufferOf(found))
    }
  }
  const key = (record: ShownRecord) => shownBytes(record.key, record.keyJson)
  const value = (record: ShownRecord) => shownBytes(record.value, record.valueJson)
  const valueLength = (record: ShownRecord) => value(record)?.length ?? -1
  let printed = 0
  const fields: Readonly<Record<string, () => Piece>> = {
    t: () => bytes(({ topic }) => Buffer.from(topic)),
    p: () => number(({ partition }) => partition),
    o: () => number(({ offset }) => offset),
    k: () => bytes(key),
    K: () => number((record) => key(record)?.length ?? -1),
    v: () => bytes(value),
    s: () => bytes(value),
    V: () => number(valueLength),
    S: () => number(valueLength),
    R: () => number(valueLength, numberModifier('big32')),
    h: () => headersOf(modifier, isTerminal),
    H: () => number(({ headers }) => headers.length),
    d: () => number(({ timestampMs }) => timestampMs, known(timeModifier(modifier))),
    T: () => number(({ timestampMs }) => timestampMs, known(timeModifier(modifier))),
    i: () => number(() => ++printed),
    c: () => (record) => controlTypeOf(record) ?? '',
    e: () => number(({ origin }) => origin!.leaderEpoch),
    x: () => number(({ origin }) => origin!.producerId),
    y: () => number(({ origin }) => origin!.producerEpoch),
    '[': () => number(({ origin }) => origin!.logStartOffset),
    '|': () => number(({ origin }) => origin!.lastStableOffset),
    ']': () => number(({ origin }) => origin!.highWatermark),
    a: () => {
      const [name = '', form] = modifier.split(';')
      if (name === 'compression' && form === undefined) return ({ origin }) => origin!.compression
      return number(known(attributes.get(name)), known(numberModifier(form === 'number' ? '' : (form ?? ''))))
    },
  }
  if (fields[letter] === undefined)
    throw new UsageError(`--format: %${letter} is not a field; the fields are ${FIELDS}`)
  return fields[letter]()
}

/** The record attributes that `%a{NAME}` and `%a{NAME;MODIFIER}` print. */
const attributes = new Map<string, (record: ShownRecord) => number>([
  ['compression', ({ origin }) => compressionById.indexOf(origin!.compression)],
  ['timestamp-type', ({ timestampType }) => Number(timestampType === 'append')],
  ['transactional-bit', ({ origin }) => Number(origin!.isTransactional)],
  ['control-bit', ({ isControl }) => Number(isControl === true)],
])

/**
 * Formats headers as `a=1,b=NULL`, like kcat, or with a custom format in which `%k` and `%v` are the header's key and
 * value.
 */
function headersOf(format: string, isTerminal: boolean): Piece {
  const pieces = piecesOf(format === '' ? '%k=%v' : format, isTerminal)
  const absent = format === '' ? Buffer.from('NULL') : null
  return (record) =>
    joined(
      record.headers.flatMap(({ key, value }, index) => {
        const header = {
          ...record,
          key: Buffer.from(key),
          value: value ?? absent,
          keyJson: undefined,
          valueJson: undefined,
        }
        return [format === '' && index > 0 ? ',' : '', ...pieces.map((piece) => piece(header))]
      }),
    )
}
