import { type AvroType, type Field, fullName, isNamed, type UnionType } from '../avro/type.ts'
import { isObject, type Json, JsonNumber, type JsonObject, jsonText } from '../json.ts'

/**
 * Values of Avro as JSON, in the encoding that the specification gives them and that Confluent's console tools have: a value of a
 * union stands in an object that names its branch, `{"string": "x"}`, and bytes are text with a character for each.
 */
export function avroText(type: AvroType, value: unknown): string {
  switch (type.kind) {
    case 'float':
    case 'double':
      return Number.isFinite(value) ? String(value) : JSON.stringify(String(value))
    case 'string':
    case 'enum':
      return JSON.stringify(value)
    case 'bytes':
    case 'fixed':
      return JSON.stringify(Buffer.from(value as Uint8Array).toString('latin1'))
    case 'array':
      return `[${(value as unknown[]).map((one) => avroText(type.items, one)).join(',')}]`
    case 'map':
      return objectText(Object.entries(value as object).map(([key, one]) => [key, avroText(type.values, one)]))
    case 'record': {
      const fields = value as Readonly<Record<string, unknown>>
      return objectText(type.fields.map(({ name, type }) => [name, avroText(type, fields[name])]))
    }
    case 'union':
      return unionText(type, value)
    default:
      return String(value)
  }
}

function objectText(entries: readonly (readonly [string, string])[]): string {
  return `{${entries.map(([key, text]) => `${JSON.stringify(key)}:${text}`).join(',')}}`
}

function unionText(union: UnionType, value: unknown): string {
  if (value === null) return 'null'
  if (!isClear(union)) {
    const [[name, inner]] = Object.entries(value as object) as [[string, unknown]]
    return objectText([[name, avroText(union.branches.find((branch) => nameOf(branch) === name)!, inner)]])
  }
  const kind = kindOfValue(value)
  const branch = union.branches.find((one) => kindOf(one) === kind)!
  return objectText([[nameOf(branch), avroText(branch, value)]])
}

/** What JavaScript has for the values of a type. Where a union has two of a kind, its values name their branch. */
function kindOf({ kind }: AvroType): string {
  return kinds[kind] ?? kind
}

const kinds: Readonly<Partial<Record<AvroType['kind'], string>>> = {
  int: 'number',
  float: 'number',
  double: 'number',
  long: 'bigint',
  fixed: 'bytes',
  enum: 'string',
  map: 'object',
  record: 'object',
}

function kindOfValue(value: unknown): string {
  if (Array.isArray(value)) return 'array'
  return value instanceof Uint8Array ? 'bytes' : typeof value
}

function isClear({ branches }: UnionType): boolean {
  return new Set(branches.map(kindOf)).size === branches.length
}

function nameOf(branch: AvroType): string {
  return isNamed(branch) ? fullName(branch) : branch.kind
}

/** JSON that is not a value of the type; the message names the place. */
export class JsonValueError extends Error {}

/**
 * The value that JSON stands for. The object around a value of a union may be left out: then the first branch counts that takes the
 * value. So may fields that have a default.
 */
export function avroValue(type: AvroType, json: Json, path = ''): unknown {
  switch (type.kind) {
    case 'null':
    case 'boolean':
      if (type.kind === 'null' ? json === null : typeof json === 'boolean') return json
      break
    case 'int':
    case 'long': {
      const whole = wholeOf(json)
      const bits = type.kind === 'int' ? 32 : 64
      if (whole !== undefined && BigInt.asIntN(bits, whole) === whole) return bits === 32 ? Number(whole) : whole
      break
    }
    case 'float':
    case 'double':
      if (json instanceof JsonNumber) return Number(json.text)
      if (json === 'NaN' || json === 'Infinity' || json === '-Infinity') return Number(json)
      break
    case 'string':
      if (typeof json === 'string') return json
      break
    case 'enum':
      if (typeof json === 'string' && type.symbols.includes(json)) return json
      throw mismatch(json, `one of ${type.symbols.join(', ')}`, path)
    case 'bytes':
    case 'fixed':
      if (typeof json !== 'string' || /[^\0-\xff]/.test(json)) break
      if (!('size' in type) || json.length === type.size) return Buffer.from(json, 'latin1')
      throw mismatch(json, `a text of ${type.size} characters, one for each byte`, path)
    case 'array':
      if (!Array.isArray(json)) break
      return (json as readonly Json[]).map((one, index) => avroValue(type.items, one, `${path}/${index}`))
    case 'map':
      if (!isObject(json)) break
      return Object.fromEntries([...json].map(([key, one]) => [key, avroValue(type.values, one, `${path}/${key}`)]))
    case 'record':
      if (isObject(json)) return recordValue(type.fields, json, path)
      break
    case 'union':
      return unionValue(type, json, path)
  }
  throw mismatch(json, nounOf(type), path)
}

function recordValue(fields: readonly Field[], json: JsonObject, path: string): Record<string, unknown> {
  const unknown = [...json.keys()].find((key) => !fields.some(({ name }) => name === key))
  if (unknown !== undefined) {
    const names = fields.map(({ name }) => name).join(', ')
    throw new JsonValueError(`${path || '/'}: there is no field ${unknown}; there are ${names}`)
  }
  return Object.fromEntries(
    fields.map(({ name, type, defaultValue }) => {
      const here = `${path}/${name}`
      const one = json.get(name)
      if (one !== undefined) return [name, avroValue(type, one, here)]
      if (defaultValue === undefined) throw new JsonValueError(`${here}: the field is missing, and it has no default`)
      return [name, avroValue(type, defaultValue, here)]
    }),
  )
}

function unionValue(union: UnionType, json: Json, path: string): unknown {
  const { branches } = union
  const [[name, inner] = [], ...others] = isObject(json) ? [...json] : []
  const named = others.length > 0 ? undefined : branches.find((branch) => nameOf(branch) === name)
  const given = (branch: AvroType, value: unknown) =>
    value === null || isClear(union) ? value : { [nameOf(branch)]: value }
  if (named !== undefined) return given(named, avroValue(named, inner!, `${path}/${name}`))
  const problems: JsonValueError[] = []
  for (const branch of branches) {
    try {
      return given(branch, avroValue(branch, json, path))
    } catch (error) {
      if (!(error instanceof JsonValueError)) throw error
      problems.push(error)
    }
  }
  // With one branch besides null, its own words say more.
  const [only, ...more] = problems.filter((_problem, index) => branches[index]!.kind !== 'null')
  if (only !== undefined && more.length === 0 && json !== null) throw only
  throw mismatch(json, `one of ${branches.map(nameOf).join(', ')}`, path)
}

function wholeOf(json: Json): bigint | undefined {
  if (!(json instanceof JsonNumber)) return undefined
  if (json.isWhole) return BigInt(json.text)
  const number = Number(json.text)
  return Number.isSafeInteger(number) ? BigInt(number) : undefined
}

function nounOf(type: AvroType): string {
  if (type.kind === 'bytes' || type.kind === 'fixed') return `${type.kind}: a text with a character for each byte`
  return isNamed(type) ? `a ${type.kind} ${fullName(type)}` : `a value of type ${type.kind}`
}

function mismatch(json: Json, wanted: string, path: string): JsonValueError {
  const text = jsonText(json)
  return new JsonValueError(`${path || '/'}: ${text.length > 50 ? `${text.slice(0, 50)}...` : text} is not ${wanted}`)
}
