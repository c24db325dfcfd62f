import { isUtf8 } from 'node:buffer'
import { maskConnectSecrets } from '@ottla/operations'
import { bufferOf, endOfString, endOfValue, type ReadableAvro, type ShownRecord, UsageError } from '@ottla/record-io'

export type MaskedRecord = ShownRecord & { readonly isMasked?: true }

const MASK = '"****"'
const MASK_BYTES = Buffer.from('****')
/**
 * The JSON member that holds the raw content of a Protobuf `Any` of an unknown type. That content may include any
 * field, masked ones too.
 */
const ANY_BYTES = '"@bytes"'

/**
 * Normalizes a field name. A Protobuf field `card_number` is named `cardNumber` in JSON, and one masking rule must
 * match both.
 */
const plainName = (name: string) => name.toLowerCase().replace(/[_-]/g, '')

/** Masks record fields before any other processing, so that filters cannot probe them either. */
export class Masks {
  readonly #rules: readonly { topic: RegExp; field: string }[]

  /** Each rule is `field` or `topic:field`. */
  constructor(rules: readonly string[]) {
    this.#rules = rules.map((rule) => {
      const [, topic = '*', field] = /^(?:([\w.*-]+):)?([^:]+)$/.exec(rule.trim()) ?? []
      if (field === undefined) throw new UsageError(`the mask '${rule}' is neither FIELD nor TOPIC:FIELD`)
      return {
        topic: new RegExp(`^${topic.replaceAll('.', '\\.').replaceAll('*', '.*')}$`),
        field: plainName(field),
      }
    })
  }

  get hasRules(): boolean {
    return this.#rules.length > 0
  }

  /** Returns the normalized names of a topic's masked fields. */
  fieldsOf(topic: string): ReadonlySet<string> {
    return new Set(this.#rules.filter((rule) => rule.topic.test(topic)).map(({ field }) => field))
  }
}

/**
 * Returns a masked copy of the record without the original bytes, or the record itself if nothing needs masking. The
 * secrets in Kafka Connect's config records are masked whatever `fields` contains.
 */
export function masked(record: ShownRecord, fields: ReadonlySet<string>): MaskedRecord {
  const value = maskConnectSecrets(record.key, record.value)
  return maskFields(value === undefined ? record : { ...record, value, valueJson: undefined, isMasked: true }, fields)
}

function maskFields(record: MaskedRecord, fields: ReadonlySet<string>): MaskedRecord {
  if (fields.size === 0 || record.isControl) return record
  const key = maskedPart(record.key, record.keyJson, fields)
  // The lines of a database copy's compact record do not name their columns, unless they have been decoded.
  const hasLines = record.valueFormat !== 'json' && record.headers.some((header) => header.key === '__ottla.rows')
  const value = hasLines ? record.value && MASK_BYTES : maskedPart(record.value, record.valueJson, fields)
  const headers = record.headers.map((header) => {
    const isHidden = header.value !== null && fields.has(plainName(header.key))
    const hidden = isHidden ? MASK_BYTES : maskedPart(header.value, undefined, fields)
    return hidden === undefined ? header : { key: header.key, value: hidden }
  })
  if (!key && !value && headers.every((header, index) => header === record.headers[index])) return record
  return {
    ...record,
    ...(key && { key, keyJson: undefined }),
    ...(value && { value, valueJson: undefined }),
    ...(record.avro && { avro: hasLines ? undefined : maskedAvro(record, record.avro, fields) }),
    headers,
    isMasked: true,
  }
}

/**
 * Masks the Avro JSON encoding of a record. Searches also match against that encoding, so it must hide the same fields.
 */
function maskedAvro(record: ShownRecord, avro: ReadableAvro, fields: ReadonlySet<string>): ReadableAvro {
  return {
    branches: avro.branches,
    standardJson(part) {
      const json = avro.standardJson(part)
      return json && (maskedPart(record[part], json, fields)?.toString() ?? json)
    },
  }
}

/**
 * Returns the masked bytes, or `undefined` if nothing needs masking. Data without recognizable fields is masked
 * entirely.
 */
function maskedPart(bytes: Uint8Array | null, json: string | undefined, fields: ReadonlySet<string>) {
  if (bytes === null) return undefined
  if (json === undefined && (!isUtf8(bytes) || bytes.includes(0))) return MASK_BYTES
  const text = json ?? bufferOf(bytes).toString()
  const hidden = /^\s*[[{]/.test(text) && isJson(text) ? maskedJson(text, fields) : maskedText(text, fields, MASK)
  return hidden === text ? undefined : Buffer.from(hidden)
}

/** Masks unstructured text entirely if it mentions a masked field, because the value could be anywhere in it. */
function maskedText(text: string, fields: ReadonlySet<string>, mask: string): string {
  const plain = plainName(text)
  return [...fields].some((field) => plain.includes(field)) ? mask : text
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/**
 * Replaces the values of masked members at any depth of valid JSON. The rest of the text is unchanged, so no number is
 * rounded.
 */
function maskedJson(text: string, fields: ReadonlySet<string>): string {
  let [result, copied] = ['', 0]
  const colon = /\s*:\s*/y
  for (let start = text.indexOf('"'); start >= 0;) {
    let end = endOfString(text, start)
    const string = text.slice(start, end)
    colon.lastIndex = end
    if (!colon.test(text)) {
      // A string may hold JSON of its own.
      if (string.includes('\\"') && maskedText(string, fields, MASK) === MASK) {
        result += text.slice(copied, start) + MASK
        copied = end
      }
    } else if (string === ANY_BYTES || isHiddenMember(JSON.parse(string), fields)) {
      result += text.slice(copied, colon.lastIndex) + MASK
      end = endOfValue(text, colon.lastIndex)
      copied = end
    }
    start = text.indexOf('"', end)
  }
  return result + text.slice(copied)
}

/** A Protobuf extension is named `[shop.card_number]`. A rule may have that name, the full name or its last part. */
function isHiddenMember(name: string, fields: ReadonlySet<string>): boolean {
  const plain = plainName(name)
  if (fields.has(plain)) return true
  if (!plain.startsWith('[') || !plain.endsWith(']')) return false
  const fullName = plain.slice(1, -1)
  return fields.has(fullName) || fields.has(fullName.slice(fullName.lastIndexOf('.') + 1))
}
