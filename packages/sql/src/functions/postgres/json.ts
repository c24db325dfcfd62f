/** JSON stays a string, so that its numbers and its spacing are those of PostgreSQL. */
import { toDecimal } from '../../types/decimal-math.ts'
import { EvaluationError, quoteExcerpt } from '../../types/evaluation-error.ts'
import { lenient, scalar, strict } from '../definition.ts'
import { trimZeros } from './numbers.ts'

const STRUCTURE = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]/g
const TOKEN = new RegExp(`${STRUCTURE.source}|[\\w.+-]+`, 'g')

/** Returns a property as the source has written it. */
function findProperty(json: string, wanted: string): string | null {
  if (!json.trimStart().startsWith('{')) return null
  let [depth, previous, start] = [0, '', -1]
  let found: string | null = null
  for (const { 0: token, index } of json.matchAll(STRUCTURE)) {
    if (depth === 1 && token === ':') start = JSON.parse(previous) === wanted ? index + 1 : -1
    // Of two equal names, the last counts.
    else if (depth === 1 && start >= 0 && (token === ',' || token === '}')) found = json.slice(start, index).trim()
    if (token === '{' || token === '[') depth++
    else if (token === '}' || token === ']') depth--
    previous = token
  }
  return found
}

export function checkJson(text: string): string {
  try {
    JSON.parse(text)
    return text
  } catch (error) {
    throw error instanceof SyntaxError ? new EvaluationError(`${quoteExcerpt(text)} is not valid JSON.`) : error
  }
}

/** Writes valid JSON as a jsonb does. With `isKey`, equal values also have equal strings, such as 1.0 and 1. */
function toJsonb(json: string, isKey: boolean): string {
  const tokens = json.match(TOKEN)!.values()
  const next = () => tokens.next().value!
  const readItems = <T>(end: string, read: (token: string) => T) => {
    const items: T[] = []
    for (let token = next(); token !== end; token = next()) if (token !== ',') items.push(read(token))
    return items
  }
  const readProperty = (name: string) => {
    next()
    return [JSON.parse(name) as string, readValue(next())] as const
  }
  const readValue = (token: string): string => {
    if (token === '[') return `[${readItems(']', readValue).join(', ')}]`
    if (token === '{') {
      const properties = [...new Map(readItems('}', readProperty))].sort(([a], [b]) => compareNames(a, b))
      return `{${properties.map(([name, value]) => `${JSON.stringify(name)}: ${value}`).join(', ')}}`
    }
    if (!/^[\d-]/.test(token)) return JSON.stringify(JSON.parse(token))
    const number = toDecimal(token)
    return String(isKey ? trimZeros(number) : number)
  }
  return readValue(next())
}

function compareNames(a: string, b: string): number {
  return Buffer.byteLength(a) - Buffer.byteLength(b) || Buffer.compare(Buffer.from(a), Buffer.from(b))
}

export const POSTGRES_JSON_FUNCTIONS = [
  scalar('JSON_PROPERTY', 'Returns a property as JSON.', strict('json STRING, name STRING', 'STRING', findProperty)),
  scalar(
    'JSON_TEXT',
    'Returns a JSON string without its quotes, null for null, and any other value as it is.',
    strict('json STRING', 'STRING', (json: string) =>
      json === 'null' || json.startsWith('"') ? JSON.parse(json) : json,
    ),
  ),
  scalar(
    'JSON_NAME',
    'Quotes the name of a property.',
    lenient('name STRING', 'STRING', (name: string | null) => {
      if (name === null) throw new EvaluationError('The name of a JSON property is null.')
      return JSON.stringify(name)
    }),
  ),
  scalar(
    'JSON_LIST',
    'Joins JSON values into an array. A null always follows a comma and a space.',
    strict(
      'values ARRAY<STRING>, separator STRING',
      'STRING',
      (values: readonly (string | null)[], separator: string) => {
        const parts = values.map(
          (value, index) => (index === 0 ? '' : value === null ? ', ' : separator) + (value ?? 'null'),
        )
        return `[${parts.join('')}]`
      },
    ),
  ),
  scalar('CHECK_JSON', 'Casts text to json.', strict('text STRING', 'STRING', checkJson)),
  scalar('TO_JSONB', 'Casts json to jsonb.', strict('json STRING, isKey BOOLEAN', 'STRING', toJsonb)),
  scalar(
    'JSON_LENGTH',
    'Counts the elements of an array.',
    strict('json STRING', 'BIGINT', (json: string) => {
      const value: unknown = JSON.parse(json)
      if (Array.isArray(value)) return value.length
      throw new EvaluationError(`${quoteExcerpt(json)} is not a JSON array.`)
    }),
  ),
]
