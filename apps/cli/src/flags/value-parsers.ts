import { UsageError } from '../errors/user-errors.ts'
import { shortDurationMs } from './parse-time.ts'

/** Returns an option parser for an integer of at least `minimum`. */
export function integerAtLeast(name: string, minimum = 0): (text: string) => number {
  return (text) => {
    const value = Number(text)
    if (!/^\d+$/.test(text) || !Number.isSafeInteger(value) || value < minimum) {
      throw new UsageError(`${name}: '${text}' is not an integer of at least ${minimum}`)
    }
    return value
  }
}

/** Returns an option parser for an integer that may be negative. */
export function integer(name: string): (text: string) => number {
  return (text) => {
    const value = Number(text)
    if (!/^[-+]?\d+$/.test(text) || !Number.isSafeInteger(value)) {
      throw new UsageError(`${name}: '${text}' is not an integer`)
    }
    return value
  }
}

/** Returns an option parser for a positive decimal number. */
export function positiveNumber(name: string): (text: string) => number {
  return (text) => {
    if (!/^\d{1,12}(\.\d{1,3})?$/.test(text) || Number(text) === 0) {
      throw new UsageError(`${name}: '${text}' is not a number above 0`)
    }
    return Number(text)
  }
}

/** The longest accepted duration. A longer delay would overflow Node's timers. */
const DURATION_MS_MAX = 24 * 86_400_000

/** Returns an option parser that converts `30s`, `500ms`, `1h30m` or a number of seconds to milliseconds. */
export function duration(name: string): (text: string) => number {
  return (text) => {
    const ms = shortDurationMs(/^[\d.]+$/.test(text) ? `${text}s` : text)
    if (ms === undefined || ms < 1 || ms > DURATION_MS_MAX) {
      throw new UsageError(`${name}: '${text}' is not a time from 1ms to 24d, such as 30s`)
    }
    return ms
  }
}

/** Returns a parser that collects the `name=value` pairs of a repeatable option. */
export function assignments(name: string): (text: string, before?: Record<string, string>) => Record<string, string> {
  return (text, before = {}) => {
    const separator = text.indexOf('=')
    if (separator < 1) throw new UsageError(`${name}: '${text}' is not name=value`)
    const key = text.slice(0, separator)
    if (Object.hasOwn(before, key)) throw new UsageError(`${name}: ${key} is given twice`)
    return { ...before, [key]: text.slice(separator + 1) }
  }
}

/** Collects the values of a repeatable option. */
export function collectValues(text: string, before: readonly string[] = []): string[] {
  return [...before, text]
}

/** Returns an option parser that converts a string to bytes, with the escapes `\t`, `\xHH` and `\\`. */
export function bytes(name: string): (text: string) => Buffer {
  return (text) => {
    if (text === '') throw new UsageError(`${name} is empty`)
    const pieces = text.split(/(\\t|\\x[0-9a-fA-F]{2}|\\\\)/).map((piece, index) => {
      if (index % 2 === 0) return Buffer.from(piece)
      if (piece === '\\t') return Buffer.from('\t')
      return piece === '\\\\' ? Buffer.from('\\') : Buffer.from(piece.slice(2), 'hex')
    })
    return Buffer.concat(pieces)
  }
}
