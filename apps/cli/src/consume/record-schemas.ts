import { existsSync } from 'node:fs'
import type { ConsumedRecord } from '@ottla/client'
import { type RegistryClient, RegistryClientError } from '@ottla/serdes'
import { JsonRecords, type JsonStyle, MessageTypeError, ProtobufSchema } from '@ottla/serdes/schemas'
import { UsageError } from '../errors/report.ts'
import { printNotice } from '../output/status-line.ts'
import { referencesOf } from '../schema/diff-schemas.ts'
import { findNamedVersion } from '../schema/registered-schema.ts'
import { inFile, SchemaFiles } from '../schema/schema-file.ts'
import type { ShownRecord } from './record-text.ts'

/** The Protobuf schemas of keys and values that have no schema id: a file, or a subject with an optional version. */
export interface BareSchemas {
  readonly keySchema?: string
  readonly valueSchema?: string
  readonly keyMessage?: string
  readonly valueMessage?: string
  readonly include?: readonly string[]
}

/** Decodes record keys and values to JSON if they have a schema in the registry. */
export class RecordSchemas {
  readonly #json: JsonRecords
  readonly #registry: RegistryClient
  #hasWarned = false

  constructor(registry: RegistryClient) {
    this.#json = new JsonRecords(registry)
    this.#registry = registry
  }

  async assume(given: BareSchemas): Promise<void> {
    for (const part of ['key', 'value'] as const) {
      const [named, message, option] = [given[`${part}Schema`], given[`${part}Message`], `--${part}-schema`]
      if (named === undefined && message !== undefined) throw new UsageError(`--${part}-message needs ${option}`)
      if (named === undefined) continue
      const file = existsSync(named) ? new SchemaFiles([], given.include).read(named) : undefined
      if (file !== undefined && file.schemaType !== 'PROTOBUF')
        throw new UsageError(
          `${option}: ${named} is not a .proto file, and only Protobuf can be read without a schema id`,
        )
      const schema = file
        ? inFile(named, () => ProtobufSchema.parse(file.text, referencesOf(file)).descriptor())
        : await findNamedVersion(this.#registry, named, option)
      await this.#json.assumeProtobuf(part, schema, message).catch((cause: unknown) => {
        throw cause instanceof MessageTypeError ? new UsageError(`${option}: ${cause.message}`, { cause }) : cause
      })
    }
  }

  async read(records: readonly ShownRecord[], avroStyle: JsonStyle): Promise<readonly ShownRecord[]> {
    const read: ShownRecord[] = []
    for (const record of records) {
      // Await a decoded key or value only if it is a promise. Most schemas are already cached, so decoding is usually
      // synchronous.
      let [keyJson, valueJson] = [
        record.keyJson ?? this.#decodePart(record, 'key', avroStyle),
        record.valueJson ?? this.#decodePart(record, 'value', avroStyle),
      ]
      if (keyJson instanceof Promise) keyJson = await keyJson
      if (valueJson instanceof Promise) valueJson = await valueJson
      const avro = avroStyle === 'readable' ? this.#json.readableAvroOf(record, { keyJson, valueJson }) : undefined
      read.push({ ...record, keyJson, valueJson, avro })
    }
    return read
  }

  #decodePart(
    record: ConsumedRecord,
    part: 'key' | 'value',
    avroStyle: JsonStyle,
  ): string | undefined | Promise<string | undefined> {
    const bytes = record[part]
    if (bytes === null || record.isControl) return undefined
    try {
      const text = this.#json.read(bytes, { topic: record.topic, part }, record.headers, avroStyle)
      return text instanceof Promise ? text.catch((error: unknown) => this.#warn(record, part, error)) : text
    } catch (error) {
      return this.#warn(record, part, error)
    }
  }

  /**
   * Warns once about a record that cannot be decoded, so that reading continues. Registry errors are rethrown, since
   * they affect every record.
   */
  #warn({ topic, partition, offset }: ConsumedRecord, part: string, error: unknown): undefined {
    if (error instanceof RegistryClientError) throw error
    if (this.#hasWarned) return
    this.#hasWarned = true
    const problem = (error as Error).message
    printNotice(
      `${topic}-${partition}: the ${part} at ${offset} does not match its schema and is printed undecoded: ${problem}`,
    )
  }
}
