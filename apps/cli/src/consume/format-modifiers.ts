import { isoTime } from '@ottla/record-io'
import { printable } from '../output/printable.ts'
import { goLayout, strftimeLayout } from './time-layouts.ts'

/** Returns the formatter for one of rpk's number modifiers, as in `%o{hex64}`, or `undefined` for an unknown name. */
export function numberModifier(name: string): ((number: number) => string | Buffer) | undefined {
  if (name === '' || name === 'ascii') return String
  if (name === 'bool') return (number) => String(number !== 0)
  if (name === 'hex4') return (number) => BigInt.asUintN(4, BigInt(number)).toString(16)
  const match = /^(hex|big|little)(8|16|32|64)$/.exec(name === 'byte' ? 'big8' : name)
  if (match === null) return undefined
  const bits = Number(match[2])
  const hex = (number: number) =>
    BigInt.asUintN(bits, BigInt(number))
      .toString(16)
      .padStart(bits / 4, '0')
  if (match[1] === 'hex') return hex
  return (number) => (match[1] === 'big' ? Buffer.from(hex(number), 'hex') : Buffer.from(hex(number), 'hex').reverse())
}

/**
 * Extracts the layout from a `kind[...]` modifier. As in rpk, the delimiters may also be `()` or `#`, and may be
 * repeated.
 */
function layoutOf(kind: string, modifier: string): string | undefined {
  const [, name, opening = '', rest = ''] = /^([a-z]+)(\[+|\(+|#+)(.*)$/s.exec(modifier) ?? []
  const closing = opening.replaceAll('[', ']').replaceAll('(', ')')
  return name === kind && rest.endsWith(closing) ? rest.slice(0, -closing.length) : undefined
}

/**
 * Returns the timestamp formatter for `%d{iso}`, `%d{strftime[%F %T]}` or `%d{go[2006-01-02]}`, all in UTC, or for a
 * number modifier.
 */
export function timeModifier(name: string): ((timestampMs: number) => string | Buffer) | undefined {
  if (name === 'iso') return isoTime
  const [strftime, go] = [layoutOf('strftime', name), layoutOf('go', name)]
  if (strftime !== undefined) return strftimeLayout(strftime)
  return go === undefined ? numberModifier(name) : goLayout(go)
}

/** Returns the formatter for a modifier of `%k{...}` or `%v{...}`, or `undefined` for an unknown name. */
export function bytesModifier(name: string): ((bytes: Buffer) => string) | undefined {
  if (name === 'hex' || name === 'base64') return (bytes) => bytes.toString(name)
  if (name === 'base64raw') return (bytes) => bytes.toString('base64').replace(/=+$/, '')
  if (name === 'json') return (bytes) => JSON.stringify(bytes.toString())
  const layout = layoutOf('unpack', name) ?? ''
  return /^[<>bBhHiIqQfdxc.s$ ]+$/.test(layout) ? (bytes) => unpacked(bytes, layout) : undefined
}

type Field = readonly [size: number, read: (view: DataView, at: number, isLittle: boolean) => number | bigint | string]

/** The format characters of Python's `struct` module, which kcat and rpk also use. */
const fields: Readonly<Record<string, Field>> = {
  b: [1, (view, at) => view.getInt8(at)],
  B: [1, (view, at) => view.getUint8(at)],
  c: [1, character],
  '.': [1, character],
  h: [2, (view, at, isLittle) => view.getInt16(at, isLittle)],
  H: [2, (view, at, isLittle) => view.getUint16(at, isLittle)],
  i: [4, (view, at, isLittle) => view.getInt32(at, isLittle)],
  I: [4, (view, at, isLittle) => view.getUint32(at, isLittle)],
  q: [8, (view, at, isLittle) => view.getBigInt64(at, isLittle)],
  Q: [8, (view, at, isLittle) => view.getBigUint64(at, isLittle)],
  f: [4, (view, at, isLittle) => view.getFloat32(at, isLittle)],
  d: [8, (view, at, isLittle) => view.getFloat64(at, isLittle)],
}

function character(view: DataView, at: number): string {
  return printable(String.fromCharCode(view.getUint8(at)))
}

/**
 * Unpacks bytes into space-separated values. Numbers are big-endian, as Kafka's serializers write them, unless the
 * layout has `<`.
 */
function unpacked(bytes: Buffer, layout: string): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const numbers: (number | bigint | string)[] = []
  let [at, isLittle] = [0, false]
  for (const letter of layout) {
    if (letter === '<' || letter === '>') isLittle = letter === '<'
    if (letter === 'x') at += 1
    if (letter === '$' && at < bytes.length) return `(too long: 0x${bytes.toString('hex')})`
    if (letter === 's') {
      numbers.push(printable(bytes.subarray(at).toString()))
      at = bytes.length
    }
    const [size, read] = fields[letter] ?? []
    if (size === undefined || read === undefined) continue
    if (at + size > bytes.length) return `(too short: 0x${bytes.toString('hex')})`
    numbers.push(read(view, at, isLittle))
    at += size
  }
  return numbers.join(' ')
}
