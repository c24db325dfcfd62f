import { isJsonObject, type Json, JsonNumber, type JsonObject } from '@ottla/java-compat/json'
import { ProtobufSchema } from '@ottla/serdes/schemas'
import { formatJson } from './case.ts'
import { toDecimal, toObject } from './records/decoded.ts'
import { printProtobuf } from './records/protobuf.ts'

/** One element of the response of `/ksql`, or the whole response of a query. */
export interface Response {
  readonly kind: 'admin' | 'query' | 'queryProto'
  readonly body: Json
}

/** Returns the first difference between the responses that a case lists and the server's, if there is one. */
export function compareResponses(expected: readonly Json[], actual: readonly Response[]): string | undefined {
  for (const [index, entry] of expected.entries()) {
    const [kind, wanted] = [...toObject(entry)][0]!
    const found = actual[index]
    const body = found?.kind === 'queryProto' ? printRows(found.body as Json[]) : (found?.body ?? null)
    const isSame = kind === 'admin' ? contains(wanted, body) : isSameResult(wanted as Json[], body)
    if (kind !== found?.kind || !isSame) {
      return `response ${index + 1} (${kind})\nexpected ${formatJson(wanted)}\nactual   ${formatJson(body)}`
    }
  }
  return undefined
}

/** The values of the rows may come in any order. Everything else is compared by position. */
function isSameResult(expected: readonly Json[], actual: Json): boolean {
  if (!Array.isArray(actual) || actual.length !== expected.length) return false
  const rows = actual.map(valuesOf)
  return expected.every((element, index) => {
    const wanted = valuesOf(element)
    if (wanted === undefined) return contains(element, actual[index])
    const position = rows.findIndex((row) => row !== undefined && isEqual(wanted, row))
    if (position < 0) return false
    rows[position] = undefined
    const row = toObject(element).get('row')
    if (!isJsonObject(row)) return true
    const others = new Map([...row].filter(([name]) => name !== 'columns'))
    return contains(others, toObject(actual[position]).get('row'))
  })
}

function valuesOf(element: Json): Json | undefined {
  const row = toObject(element).get('row')
  return isJsonObject(row) ? row.get('columns') : row
}

/** An object must have at least the expected fields. A name that ends in `|starts_with` asks for a prefix. */
function contains(expected: Json, actual: Json | undefined): boolean {
  if (!isJsonObject(expected)) return isEqual(expected, actual)
  return (
    isJsonObject(actual) &&
    [...expected].every(([key, item]) => {
      const [name, operator] = key.split('|') as [string, string?]
      return operator === undefined
        ? contains(item, actual.get(name))
        : String(actual.get(name)).startsWith(String(item))
    })
  )
}

function isEqual(expected: Json, actual: Json | undefined): boolean {
  if (expected instanceof JsonNumber && actual instanceof JsonNumber) {
    const [a, b] = [toDecimal(expected), toDecimal(actual)]
    return a.unscaled === b.unscaled && a.scale === b.scale
  }
  if (isJsonObject(expected) && isJsonObject(actual)) {
    return expected.size === actual.size && [...expected].every(([name, item]) => isEqual(item, actual.get(name)))
  }
  if (!Array.isArray(expected) || !Array.isArray(actual)) return expected === actual
  return expected.length === actual.length && expected.every((item, index) => isEqual(item, actual[index]))
}

/** Replaces the bytes of each row with its text in Protobuf's text format. */
function printRows(elements: readonly Json[]): Json {
  const schema = (toObject(elements[0] ?? null).get('header') as JsonObject).get('protoSchema') as string
  const [message] = ProtobufSchema.parse(schema, []).descriptor().messages
  return elements.map((element) => {
    const row = toObject(element).get('row')
    if (!isJsonObject(row)) return element
    return new Map([['row', printProtobuf(Buffer.from(String(row.get('protobufBytes')), 'base64'), message!)]])
  })
}
