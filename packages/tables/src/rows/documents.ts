import { type ConnectValue, DataError, Decimal, dateOf, float64, int64 } from '@ottla/connect'
import { replaceOutsideStrings } from '@ottla/connect/formats'
import { InvalidJsonError, isJsonObject, type Json, JsonNumber, parseJson } from '@ottla/java-compat/json'

const INTEGER = /^-?\d{1,19}$/

/** Parses JSON with exact numbers, and the Extended JSON of MongoDB's change events. Rare BSON types stay objects. */
export function parseDocument(json: string): ConnectValue {
  try {
    return toValue(
      parseJson(replaceOutsideStrings(json, /"|NaN|-?Infinity/g, ([word]) => `{"$numberDouble":"${word}"}`)),
    )
  } catch (cause) {
    throw cause instanceof InvalidJsonError ? new DataError('the document or key is not valid JSON') : cause
  }
}

function toValue(json: Json): ConnectValue {
  if (json === null || typeof json !== 'object') return json
  if (json instanceof JsonNumber)
    return INTEGER.test(json.text)
      ? int64(BigInt(json.text))
      : json.isWhole
        ? Decimal.parse(json.text)
        : float64(Number(json.text))
  if (!isJsonObject(json)) return json.map(toValue)
  const entries = Array.from(json, ([name, item]) => [name, toValue(item)] as const)
  const wrapped = entries[0]?.[0][0] === '$' ? unwrap([...json.keys()].join(), String(entries[0][1])) : undefined
  return wrapped ?? Object.fromEntries(entries)
}

function unwrap(names: string, text: string): ConnectValue {
  if (names === '$oid' || names === '$numberDecimal') return text
  if (names === '$numberDouble') return float64(Number(text))
  if (names === '$binary,$type') return Buffer.from(text, 'base64')
  if (!INTEGER.test(text)) return undefined
  return names === '$date' ? dateOf(BigInt(text)) : names === '$numberLong' ? int64(BigInt(text)) : undefined
}
