import { createHash } from 'node:crypto'
import type { Caller } from '@ottla/http-logins'
import { HttpError } from '@ottla/http-server'
import type { Clock } from '@ottla/platform'
import { type RegisteredSchema, type RegistryClient, RegistryClientError } from '@ottla/serdes'
import {
  InvalidJsonError,
  InvalidSchemaError,
  isSchemaType,
  JsonRecords,
  MessageTypeError,
  recordNames,
} from '@ottla/serdes/schemas'
import { rejection } from '../errors.ts'
import { existingTopic, mayDescribeAny, requirePermission } from '../topics.ts'

export type SchemaFormat = 'avro' | 'protobuf' | 'jsonschema'

/**
 * Identifies the schema of a request's keys or values. Without `text`, `id` or `version`, the subject's latest version
 * is used.
 */
export interface WantedSchema {
  readonly topic: string
  readonly part: 'key' | 'value'
  readonly format?: SchemaFormat | undefined
  readonly text?: string | undefined
  readonly id?: number | undefined
  readonly version?: number | undefined
  /** The name of the message type to use from a Protobuf schema. Defaults to the schema's first message type. */
  readonly messageType?: string | undefined
  readonly subject?: string | undefined
  readonly strategy?: 'TOPIC_NAME' | 'RECORD_NAME' | 'TOPIC_RECORD_NAME' | undefined
}

export interface SchemaWriter {
  readonly format: SchemaFormat
  readonly subject: string
  readonly id: number
  readonly version: number | undefined
  /** Throws a `JsonValueError` for JSON that does not fit the schema. */
  write(json: string): Uint8Array
}

export interface SchemasOptions {
  readonly registry: RegistryClient | undefined
  /**
   * Whether callers have individual permissions. Without `openRegistryAs`, they all share the proxy's registry login.
   */
  readonly hasLogins: boolean
  readonly openRegistryAs?: ((authorization: string) => RegistryClient) | undefined
  readonly clock: Clock
}

interface FoundSchema {
  readonly subject: string
  readonly schema: RegisteredSchema
}

const schemaTypes = { avro: 'AVRO', protobuf: 'PROTOBUF', jsonschema: 'JSON' } as const
const WRITERS_MAX = 1_000
/**
 * How long a schema writer is cached, and so how long a new latest version or a revoked permission may go unnoticed.
 */
const WRITER_VALID_MS = 30_000

/** Converts between callers' JSON and records that use the schema registry. */
export class Schemas {
  /** The record decoder, or `undefined` if no registry is configured. */
  readonly reader: JsonRecords | undefined
  readonly #options: SchemasOptions
  readonly #writers = new Map<string, { readonly writer: Promise<SchemaWriter>; readonly untilMs: number }>()

  constructor(options: SchemasOptions) {
    this.#options = options
    this.reader = options.registry && new JsonRecords(options.registry)
  }

  requireRegistry(): RegistryClient {
    const { registry } = this.#options
    if (registry !== undefined) return registry
    throw rejection('payload', 'formats with a schema need a schema registry; set schema.registry.url or --registry')
  }

  writerFor(caller: Caller, wanted: WantedSchema): Promise<SchemaWriter> {
    const key = createHash('sha256')
      .update(`${caller.id}${JSON.stringify(wanted)}`)
      .digest('base64')
    const nowMs = this.#options.clock.monotonicMs()
    const known = this.#writers.get(key)
    if (known !== undefined && nowMs < known.untilMs) return known.writer
    const writer = this.#newWriter(caller, wanted).catch((error: unknown) => {
      this.#writers.delete(key)
      throw asRejection(error, wanted)
    })
    this.#writers.delete(key)
    if (this.#writers.size >= WRITERS_MAX) this.#writers.delete(this.#writers.keys().next().value!)
    this.#writers.set(key, { writer, untilMs: nowMs + WRITER_VALID_MS })
    return writer
  }

  async #newWriter(caller: Caller, wanted: WantedSchema): Promise<SchemaWriter> {
    const { topic, part } = wanted
    this.requireRegistry()
    if (this.#options.hasLogins) requirePermission(await existingTopic(caller.client, topic), 'write', topic)
    const { subject, schema } = await this.#find(caller, wanted)
    const format = formatOf(schema)
    if (wanted.format !== undefined && wanted.format !== format) {
      throw rejection('invalidSchema', `the ${part} schema ${schema.id} is ${format}, not ${wanted.format}`)
    }
    const write = await this.reader!.writer(schema, wanted.messageType)
    return { format, subject, id: schema.id, version: schema.version, write }
  }

  /**
   * Looks up the schema with the caller's own credentials if the registry supports that, because validation errors
   * reveal the schema's fields.
   */
  async #find(caller: Caller, wanted: WantedSchema): Promise<FoundSchema> {
    const { authorization } = caller
    const own = authorization === undefined ? undefined : this.#options.openRegistryAs?.(authorization)
    if (own === undefined && this.#options.hasLogins) await this.#requireReadable(caller, wanted)
    try {
      return await this.#findIn(own ?? this.requireRegistry(), wanted)
    } finally {
      own?.close()
    }
  }

  /** Applies the registry's rule before the proxy uses its own login: a subject needs Describe on its topic. */
  async #requireReadable({ client }: Caller, wanted: WantedSchema): Promise<void> {
    const { topic, part, id, text, subject = `${topic}-${part}` } = wanted
    const registry = this.requireRegistry()
    // A caller who sends the schema knows it already.
    if (!registry.hasLogin || (id === undefined && text !== undefined)) return
    // The parameter chooses the context, but also leaves out the schema's other subjects.
    const context = subject.startsWith(':') ? `&subject=${encodeURIComponent(subject)}` : ''
    const path = `/schemas/ids/${id}/subjects?deleted=true${context}`
    const subjects = id === undefined ? [subject] : await registry.request<string[]>('GET', path)
    const topics = subjects.map((name) => name.replace(/-(key|value)$/, ''))
    if (topics.includes(topic) || (await mayDescribeAny(client, topics))) return
    throw rejection(
      'authorization',
      `the caller may not read the ${part} schema. It needs Describe on the topic that has the name of its subject`,
    )
  }

  async #findIn(registry: RegistryClient, wanted: WantedSchema): Promise<FoundSchema> {
    const { topic, part, text, id, version, format = 'avro' } = wanted
    const ownSubject = `${topic}-${part}`
    if (id !== undefined) {
      const schema = await registry.schemaOf(id, wanted.subject ?? ownSubject)
      return { subject: subjectOf(wanted, schema), schema: { ...schema, id } }
    }
    if (text === undefined) {
      const subject = subjectOf(wanted, undefined)
      const path = `/subjects/${encodeURIComponent(subject)}/versions/${version ?? 'latest'}`
      return { subject, schema: await registry.request<RegisteredSchema>('GET', path) }
    }
    const given = { schema: text, schemaType: schemaTypes[format] }
    const subject = subjectOf(wanted, given)
    // Permission to write to a topic does not allow registering other subjects.
    if (subject === ownSubject || !this.#options.hasLogins) await registry.register(subject, given)
    return { subject, schema: await registry.lookUp(subject, given) }
  }
}

function subjectOf(wanted: WantedSchema, schema: { schema: string; schemaType?: string } | undefined): string {
  const { topic, part, subject, messageType, strategy = 'TOPIC_NAME' } = wanted
  if (subject !== undefined || strategy === 'TOPIC_NAME') return subject ?? `${topic}-${part}`
  const type = schema?.schemaType ?? 'AVRO'
  const names = schema !== undefined && isSchemaType(type) ? recordNames(type, schema.schema) : []
  // In a Protobuf schema, `names[0]` is the full name of a top-level message, so everything up to its last dot is the
  // schema's package.
  const inPackage = `${names[0]?.replace(/[^.]*$/, '')}${messageType}`
  const name = messageType === undefined ? names[0] : names.includes(inPackage) ? inPackage : messageType
  if (name === undefined) throw new HttpError(400, `${strategy} needs a schema or schema_id of a record with a name`)
  return strategy === 'RECORD_NAME' ? name : `${topic}-${name}`
}

function formatOf({ schemaType = 'AVRO' }: RegisteredSchema): SchemaFormat {
  return schemaType === 'AVRO' ? 'avro' : schemaType === 'PROTOBUF' ? 'protobuf' : 'jsonschema'
}

function asRejection(error: unknown, { part }: WantedSchema): unknown {
  const isRejected = error instanceof RegistryClientError && [400, 404, 409, 422].includes(error.status ?? 0)
  const isInvalid = [InvalidSchemaError, InvalidJsonError, MessageTypeError].some((kind) => error instanceof kind)
  if (!isRejected && !isInvalid) return error
  return rejection('invalidSchema', `the ${part} schema cannot be used: ${(error as Error).message}`, error)
}
