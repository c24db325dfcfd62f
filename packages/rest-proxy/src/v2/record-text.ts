import type { ConsumedRecord } from '@ottla/client'
import { RegistryClientError } from '@ottla/serdes'
import type { JsonRecords } from '@ottla/serdes/schemas'
import { rejection } from '../errors.ts'
import { asBase64, asJson, asString, bySchema } from '../records/decoding.ts'
import type { Format } from './formats.ts'

export type RecordText = (record: ConsumedRecord) => string | Promise<string>

type Part = 'key' | 'value'

const plainDecoders = { binary: asBase64, json: asJson, text: asString }

/**
 * Returns a function that formats records for a consumer instance of this format. The function throws for a record in
 * another format.
 */
export function recordTextFor(format: Format, reader: JsonRecords | undefined, isReadable = false): RecordText {
  if (format === 'binary' || format === 'json' || format === 'text') {
    const decode = plainDecoders[format]
    const textOf = (record: ConsumedRecord, part: Part) => {
      const bytes = record[part]
      return bytes === null ? 'null' : (decode(bytes) ?? throwUnreadable(record, part, `is not valid ${format}`))
    }
    return (record) => objectOf(record, textOf(record, 'key'), textOf(record, 'value'))
  }
  return (record) => {
    const [key, value] = [
      schemaTextOf(reader!, record, 'key', isReadable),
      () => schemaTextOf(reader!, record, 'value', isReadable),
    ]
    if (key instanceof Promise) return key.then(async (text) => objectOf(record, text, await value()))
    const known = value()
    return known instanceof Promise ? known.then((text) => objectOf(record, key, text)) : objectOf(record, key, known)
  }
}

function schemaTextOf(
  reader: JsonRecords,
  record: ConsumedRecord,
  part: Part,
  isReadable: boolean,
): string | Promise<string> {
  const bytes = record[part]
  if (bytes === null) return 'null'
  // Falls back to plain text for a key without a schema, because many topics use schemas only for their values.
  const orPlain = (text: string | undefined) =>
    text ??
    (part === 'key' ? asString(bytes) : undefined) ??
    throwUnreadable(record, part, 'has no schema in the registry')
  const onError = (error: unknown): never => {
    if (error instanceof RegistryClientError) throw error
    return throwUnreadable(record, part, `does not fit its schema (${(error as Error).message})`)
  }
  let text: ReturnType<typeof bySchema>
  try {
    text = bySchema(reader, record, part, isReadable)
  } catch (error) {
    return onError(error)
  }
  return text instanceof Promise ? text.then(orPlain, onError) : orPlain(text)
}

function objectOf({ topic, partition, offset }: ConsumedRecord, key: string, value: string): string {
  return `{"topic":${JSON.stringify(topic)},"key":${key},"value":${value},"partition":${partition},"offset":${offset}}`
}

function throwUnreadable({ topic, partition, offset }: ConsumedRecord, part: Part, problem: string): never {
  const way = `seek to offset ${offset + 1} to skip it, or read it with the format binary`
  throw rejection('kafka', `the ${part} at offset ${offset} of ${topic}-${partition} ${problem}; ${way}`)
}
