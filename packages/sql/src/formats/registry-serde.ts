import type { Serde, SerdeContext } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'
import type { RegistryClient } from '@ottla/serdes'
import { SchemaSerde, type Format as SerdeFormat } from '@ottla/serdes/formats'
import type { Row } from '../types/value.ts'
import { isUnwrapped } from './formats.ts'
import type { RecordPart } from './record-part.ts'
import { fetchVersions, findWriterSchemaId, loadSchema } from './registry-schemas.ts'

/** The serde of AVRO, PROTOBUF and JSON_SR. It returns a promise only for the first record of each schema. */
export class RegistrySerde implements Serde<Row> {
  readonly #part: RecordPart
  readonly #context: SerdeContext
  readonly #registry: RegistryClient
  readonly #format: SerdeFormat
  readonly #isUnwrapped: boolean
  #reader: SchemaSerde<Row>
  /** It is created for the first write, so that a query that only reads a topic registers no schema for it. */
  #writer: SchemaSerde<Row> | undefined
  #pendingWriter: Promise<SchemaSerde<Row>> | undefined

  constructor(part: RecordPart, topic: string, registry: RegistryClient) {
    this.#part = part
    this.#context = { topic, part: part.part }
    this.#registry = registry
    this.#format = createSerdeFormat(part, topic, registry)
    this.#isUnwrapped = isUnwrapped(part)
    this.#reader = new SchemaSerde(this.#format, { registry, subjects: 'TopicName' })
  }

  serialize(row: Row, _context: SerdeContext, headers: RecordHeader[]): Uint8Array | null | Promise<Uint8Array> {
    if (this.#isUnwrapped && row[0] === null) return null
    if (this.#writer !== undefined) return this.#writer.serialize(row, this.#context, headers)
    return this.#findWriter().then((writer) => writer.serialize(row, this.#context, headers))
  }

  deserialize(bytes: Uint8Array, _context: SerdeContext, headers: readonly RecordHeader[]): Row | Promise<Row> {
    return this.#reader.deserialize(bytes, this.#context, headers)
  }

  async prepare(): Promise<void> {
    const writer = await this.#findWriter()
    await writer.prepare(this.#context)
    this.#reader = writer
  }

  #findWriter(): Promise<SchemaSerde<Row>> {
    const registry = this.#registry
    this.#pendingWriter ??= findWriterSchemaId(registry, this.#context.topic, this.#part).then(
      (schemaId) => {
        this.#writer = new SchemaSerde(this.#format, { registry, subjects: 'TopicName', schemaId })
        return this.#writer
      },
      (error: unknown) => {
        this.#pendingWriter = undefined
        throw error
      },
    )
    return this.#pendingWriter
  }
}

function createSerdeFormat(part: RecordPart, topic: string, registry: RegistryClient): SerdeFormat {
  return {
    hasPath: part.format.name === 'PROTOBUF',
    typeNameOf: () => '',
    given: () => undefined,
    async encoder(text) {
      const schema = await loadSchema(registry, text, part.format)
      const write = await schema.createWriter(part)
      return { path: schema.path, encode: (row, output, prefix) => output.copy(prefix, write(row as Row)) }
    },
    async decoder(text, path) {
      const schema = await loadSchema(registry, text, part.format, path)
      const read = await schema.createReader(part, () => fetchVersions(registry, `${topic}-${part.part}`))
      return {
        recordName: undefined,
        decode: (bytes, start) => read(Buffer.from(bytes.buffer, bytes.byteOffset + start, bytes.length - start)),
      }
    },
  }
}
