import { expandAllUnits, parseDuration, parseSize } from '@ottla/operations'
import { UsageError } from '../errors/user-errors.ts'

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
    const ms = parseDuration(/^[\d.]+$/.test(text) ? `${text}s` : text)
    if (ms === undefined || ms < 1 || ms > DURATION_MS_MAX) {
      throw new UsageError(`${name}: '${text}' is not a time from 1ms to 24d, such as 30s`)
    }
    return ms
  }
}

/** Returns an option parser for a number of milliseconds, or a duration with units such as `7d`. */
export function milliseconds(name: string, minimum = 0): (text: string) => number {
  return amountWithUnit(name, minimum, parseDuration, 'milliseconds, or a duration such as 30s or 7d')
}

/** Returns an option parser for a number of bytes, or a size with a unit such as `10MiB`. */
export function size(name: string, minimum = 0): (text: string) => number {
  return amountWithUnit(name, minimum, parseSize, 'bytes, or a size such as 500kB or 10MiB')
}

function amountWithUnit(name: string, minimum: number, parse: (text: string) => number | undefined, hint: string) {
  return (text: string) => {
    const value = /^\d+$/.test(text) ? Number(text) : parse(text)
    if (value === undefined || !Number.isSafeInteger(value) || value < minimum) {
      throw new UsageError(`${name}: '${text}' is not an integer of at least ${minimum}; give ${hint}`)
    }
    return value
  }
}

/** The parsers of options that are shared by an `ottla` command and one of Kafka's tools. */
export interface AmountParsers {
  readonly milliseconds: typeof milliseconds
  readonly size: typeof size
}

export const WITH_UNITS: AmountParsers = { milliseconds, size }

/** Kafka's tools take no units, so that a script that works with Ottla's tools also works with Kafka's. */
export const WITHOUT_UNITS: AmountParsers = { milliseconds: integerAtLeast, size: integerAtLeast }

/** Like `assignments`, for Kafka's settings. It converts values with units, such as `retention.ms=7d`. */
export function settings(name: string): ReturnType<typeof assignments> {
  const add = assignments(name)
  return (text, before) => expandAllUnits(add(text, before))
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
