import { UsageError } from '../errors/user-errors.ts'
import { shortDurationMs } from './parse-time.ts'

/** An option's parser for a whole number of at least `minimum`. */
export function wholeNumber(name: string, minimum = 0): (text: string) => number {
  return (text) => {
    const value = Number(text)
    if (!/^\d+$/.test(text) || !Number.isSafeInteger(value) || value < minimum) {
      throw new UsageError(`${name}: '${text}' is not a whole number of at least ${minimum}`)
    }
    return value
  }
}

/** An option's parser for a whole number that may be below 0. */
export function integer(name: string): (text: string) => number {
  return (text) => {
    const value = Number(text)
    if (!/^[-+]?\d+$/.test(text) || !Number.isSafeInteger(value)) {
      throw new UsageError(`${name}: '${text}' is not a whole number`)
    }
    return value
  }
}

/** An option's parser for a number above 0, whole or not. */
export function positiveNumber(name: string): (text: string) => number {
  return (text) => {
    if (!/^\d{1,12}(\.\d{1,3})?$/.test(text) || Number(text) === 0) {
      throw new UsageError(`${name}: '${text}' is not a number above 0`)
    }
    return Number(text)
  }
}

/** More than this overflows a timer. */
const DURATION_MS_MAX = 24 * 86_400_000

/** An option's parser for `30s`, `500ms` or `1h30m`, or a number of seconds. Gives milliseconds. */
export function duration(name: string): (text: string) => number {
  return (text) => {
    const ms = shortDurationMs(/^[\d.]+$/.test(text) ? `${text}s` : text)
    if (ms === undefined || ms < 1 || ms > DURATION_MS_MAX) {
      throw new UsageError(`${name}: '${text}' is not a time from 1ms to 24d, such as 30s`)
    }
    return ms
  }
}

/** An option's parser that collects `name=value` pairs from several uses. */
export function assignments(name: string): (text: string, before?: Record<string, string>) => Record<string, string> {
  return (text, before = {}) => {
    const separator = text.indexOf('=')
    if (separator < 1) throw new UsageError(`${name}: '${text}' is not name=value`)
    const key = text.slice(0, separator)
    if (Object.hasOwn(before, key)) throw new UsageError(`${name}: ${key} is given twice`)
    return { ...before, [key]: text.slice(separator + 1) }
  }
}

/** An option's parser that collects the values of several uses. */
export function several(text: string, before: readonly string[] = []): string[] {
  return [...before, text]
}

/** An option's parser for bytes: text, with `\t` for a tab, `\xHH` for any byte and `\\` for a backslash. */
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
