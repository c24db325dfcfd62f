import { NotPlayed } from './recorded.ts'

type Any = unknown
type Key = Any
type Value = Any

/** Formats a value as the recorder does: null as `null`, lists in brackets. */
export function text(value: Any): string {
  if (Array.isArray(value)) return `[${value.map(text).join(', ')}]`
  return String(value ?? null)
}

/** Splits a string at spaces like Java's `split`, which drops trailing empty strings. */
function words(value: Value): string[] | null {
  if (value === null) return null
  const trimmed = (value as string).replace(/ +$/, '')
  return trimmed === '' && value !== '' ? [] : trimmed.split(' ')
}

/** The mapping functions that the programs recorded from Kafka Streams call, by the names that those programs use. */
export const mappers: Readonly<Record<string, (key: Key, value: Value) => Any>> = {
  upper: (_, v) => (v === null ? null : (v as string).toUpperCase()),
  upperKey: (k) => (k === null ? null : (k as string).toUpperCase()),
  length: (_, v) => (v === null ? null : text(v).length),
  text: (_, v) => text(v),
  wrap: (_, v) => `[${text(v)}]`,
  firstWord: (_, v) => words(v)?.[0] ?? null,
  secondWord: (_, v) => words(v)?.[1] ?? null,
  firstLetter: (_, v) => (v === null || v === '' ? null : (v as string)[0]!),
  key: (k) => k,
  value: (_, v) => v,
  keyAndValue: (k, v) => `${text(k)}:${text(v)}`,
  toNull: () => null,
  nullIfDel: (_, v) => (v === 'del' ? null : v),
  boom: (_, v) => {
    if (v === 'boom') throw new Error('boom')
    return v
  },
  windowKey: (k) => {
    const { key, window } = k as { key: Any; window: { startMs: number; endMs: number } }
    const end = window.endMs === Number.MAX_SAFE_INTEGER ? '9223372036854775807' : window.endMs
    return `${text(key)}@${window.startMs}-${end}`
  },
  swap: (k, v) => [v, k],
  upperBoth: (k, v) => [mappers.upper!(null, k), mappers.upper!(null, v)],
  wordPairs: (k, v) => (words(v) ?? []).map((word) => [word, k]),
  words: (_, v) => words(v) ?? [],
  keyAndValueList: (k, v) => [k, v],
  none: () => [],
  longerThan3: (_, v) => v !== null && (v as string).length > 3,
  startsWithA: (_, v) => v !== null && (v as string).startsWith('a'),
  startsWithB: (_, v) => v !== null && (v as string).startsWith('b'),
  notNull: (_, v) => v !== null,
  isNull: (_, v) => v === null,
  moreThanOne: (_, v) => v !== null && (v as number) > 1,
  boomTest: (_, v) => {
    if (v === 'boom') throw new Error('boom')
    return true
  },
}

/** Reducers of the current aggregate and an added or removed value. */
export const reducers: Readonly<Record<string, (aggregate: Any, value: Any) => Any>> = {
  plus: (a, b) => `${text(a)}+${text(b)}`,
  minus: (a, b) => `${text(a)}-${text(b)}`,
  last: (_, b) => b,
  sum: (a, b) => (a as number) + (b as number),
  difference: (a, b) => (a as number) - (b as number),
  toNullOnDel: (a, b) => (b === 'del' ? null : `${text(a)}+${text(b)}`),
}

export const initializers: Readonly<Record<string, () => Any>> = {
  dot: () => '.',
  empty: () => '',
  zero: () => 0,
  nothing: () => null,
}

export const aggregators: Readonly<Record<string, (key: Key, value: Value, aggregate: Any) => Any>> = {
  append: (_, v, g) => `${text(g)}+${text(v)}`,
  remove: (_, v, g) => `${text(g)}-${text(v)}`,
  appendKey: (k, v, g) => `${text(g)}+${text(k)}:${text(v)}`,
  sumLength: (_, v, g) => (g as number) + text(v).length,
  lessLength: (_, v, g) => (g as number) - text(v).length,
  appendOrNull: (_, v, g) => (v === 'del' ? null : `${text(g)}+${text(v)}`),
}

export const mergers: Readonly<Record<string, (key: Key, a: Any, b: Any) => Any>> = {
  join: (_, a, b) => `(${text(a)}&${text(b)})`,
}

export const joiners: Readonly<Record<string, (left: Any, right: Any, key: Key) => Any>> = {
  pair: (l, r) => `${text(l)}/${text(r)}`,
  keyPair: (l, r, k) => `${text(k)}=${text(l)}/${text(r)}`,
  nullOnDel: (l, r) => (l === 'del' || r === 'del' ? null : `${text(l)}/${text(r)}`),
  boomJoin: (l, r) => {
    if (l === 'boom') throw new Error('boom')
    return `${text(l)}/${text(r)}`
  },
}

export function named<F>(functions: Readonly<Record<string, F>>, name: unknown): F {
  const found = functions[name as string]
  if (found === undefined) throw new NotPlayed(`the function ${String(name)}`)
  return found
}
