import { isJsonObject, type Json, JsonNumber } from '@ottla/java-compat/json'

/** A column of a result. */
export interface Column {
  readonly name: string
  /** The SQL type, such as `DECIMAL(9, 2)`. */
  readonly type: string
}

/**
 * Values by column name. A BIGINT is a `bigint`, a DECIMAL or TIME is a string, a DATE or TIMESTAMP is a `Date`, BYTES
 * are a `Buffer`, a MAP is a `Map` with string keys, and a STRUCT is an object.
 */
export type Row = Record<string, unknown>

type Decode = (json: Json) => unknown

export interface DecodedColumn extends Column {
  readonly decode: Decode
}

const toText = (json: Json) => (json instanceof JsonNumber ? json.text : String(json))

const SCALARS: ReadonlyMap<string, Decode> = new Map<string, Decode>([
  ['BIGINT', (json) => BigInt(toText(json))],
  ['INTEGER', (json) => Number(toText(json))],
  ['DOUBLE', (json) => Number(toText(json))],
  ['DECIMAL', toText],
  ['BYTES', (json) => Buffer.from(toText(json), 'base64')],
  ['DATE', (json) => new Date(`${toText(json)}T00:00:00Z`)],
  ['TIMESTAMP', (json) => new Date(`${toText(json)}Z`)],
])

/** Parses the schema in the header of a result, such as "`ID` BIGINT KEY, `TAGS` ARRAY<STRING>". */
export function parseColumns(schema: string): DecodedColumn[] {
  const tokens = [...schema.matchAll(/`(?:[^`]|``)*`|HEADER\('.*?'\)(?=, `|$)|\w+(?:\(\d+, ?\d+\))?|\S/g)]
  let index = 0
  const peek = () => tokens[index]?.[0]
  const next = () => {
    const token = tokens[index++]
    if (token === undefined) throw new SyntaxError('The schema ends too early.')
    return token[0]
  }

  function readFields(): DecodedColumn[] {
    const fields: DecodedColumn[] = []
    while (peek() !== undefined && peek() !== '>') {
      const name = next().replace(/^`|`$/g, '').replaceAll('``', '`')
      const start = tokens[index]?.index
      const decode = readType()
      fields.push({ name, type: schema.slice(start, tokens[index]?.index).trim(), decode })
      // Skips a role such as KEY, and the comma after it.
      while (peek() !== undefined && peek() !== '>') if (next() === ',') break
    }
    return fields
  }

  function readType(): Decode {
    const kind = next().replace(/\(.*/, '')
    const decode = peek() === '<' ? readContainer(kind) : (SCALARS.get(kind) ?? ((json: Json) => json))
    return (json) => (json === null ? null : decode(json))
  }

  function readContainer(kind: string): Decode {
    next()
    if (kind === 'STRUCT') {
      const fields = readFields()
      next()
      return (json) =>
        isJsonObject(json) ? Object.fromEntries(fields.map((f) => [f.name, f.decode(json.get(f.name) ?? null)])) : json
    }
    if (kind === 'MAP') {
      readType()
      next()
    }
    const decode = readType()
    next()
    return (json) =>
      isJsonObject(json)
        ? new Map(Array.from(json, ([key, item]) => [key, decode(item)]))
        : (json as readonly Json[]).map(decode)
  }

  return readFields()
}

/** Writes a value of a row as JSON. It accepts the types of `Row`. */
export function encodeValue(value: unknown): string {
  if (typeof value === 'bigint') return String(value)
  if (typeof value === 'number' && !Number.isFinite(value)) return `"${value}"`
  // Midnight is written without its time, because that form is valid for both a DATE and a TIMESTAMP.
  if (value instanceof Date) return `"${value.toISOString().replace(/(T00:00:00\.000)?Z$/, '')}"`
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`
  if (Array.isArray(value)) return `[${Array.from(value, encodeValue).join(',')}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null)
  const entries = value instanceof Map ? [...value] : Object.entries(value)
  return `{${entries.map(([key, item]) => `${JSON.stringify(String(key))}:${encodeValue(item)}`).join(',')}}`
}
