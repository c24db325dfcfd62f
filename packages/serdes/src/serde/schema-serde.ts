import type { Serde, SerdeContext } from '@ottla/client'
import { copyData } from '@ottla/client/parts'
import type { RecordHeader } from '@ottla/protocol/record'
import type { Decoder, Encoder, Format } from './format.ts'
import { Lookups } from './lookups.ts'
import { FIRST_MESSAGE, type MessagePath, readMessagePath } from './message-path.ts'
import { choiceFor } from './per-part.ts'
import {
  guidOf,
  HEADER_BYTES,
  headerOf,
  PREFIX_BYTES,
  PrefixedWriter,
  prefixOf,
  removeSchemaHeader,
  schemaHeaderIn,
  schemaIdOf,
} from './prefix.ts'
import { ReadVersions } from './read-versions.ts'
import { RegistryClientError, type StoredSchema } from './registry-client.ts'
import type { ReadRules, WriteRules } from './rules/schema-rules.ts'
import type { SerdeOptions } from './schema-options.ts'
import { chooseSchema, writesGiven } from './schema-to-write.ts'
import { SubjectNames } from './subject-names.ts'

interface Writer {
  readonly subject: string
  readonly id: number
  readonly encoder: Encoder
  readonly prefix: Uint8Array
  /** The GUID header, if it is used instead of the id prefix. */
  readonly header: RecordHeader | undefined
  readonly part: SerdeContext['part']
  readonly rules: WriteRules | undefined
  /** Set if a value that this schema would not preserve may be written with one of the `versions`. */
  readonly decoder?: Decoder | undefined
}

interface Reader {
  readonly decoder: Decoder
  readonly rules: ReadRules | undefined
  /** The version that the data was written with. `decoder` may convert it to another one. */
  readonly written: {
    readonly id: number | string
    readonly path: MessagePath
    readonly schema: StoredSchema
    readonly decoder: Decoder
  }
  /** The id of the registered version that `decoder` converts to, if any. */
  readonly targetId?: number
}

/** The cached writers and readers for the keys or the values of one topic. */
interface TopicCodecs {
  readonly context: SerdeContext
  /** True for a state store. Stores keep no headers, so their values always have the id prefix. */
  readonly isStore?: boolean
  /** The writers by type name. */
  readonly writers: Lookups<string, Writer>
  /** The writers for internal topics, which may use this topic's subject but another format. */
  readonly internalWriters: Lookups<string, Writer>
  /**
   * The cached readers, keyed by schema id or GUID. For Protobuf, the key also includes the message indexes, unless the
   * record holds the first message type of the schema.
   */
  readonly readers: Lookups<number | string, Reader>
  readonly versions: ReadVersions
}

const TYPES_MAX = 1000
const NOTHING = new Uint8Array(0)

/**
 * A serde for any `Format` with schemas in a registry. It returns a promise only for the first record of a schema, and
 * for schemas with rules.
 */
export class SchemaSerde<T> implements Serde<T> {
  readonly #format: Format
  readonly #options: SerdeOptions
  readonly #subjects: SubjectNames
  readonly #codecs = { key: new Map<string, TopicCodecs>(), value: new Map<string, TopicCodecs>() }
  readonly #output = new PrefixedWriter()
  /**
   * The most recently used set of cached writers and readers. It is kept at hand because consecutive records usually
   * belong to the same topic.
   */
  #last: TopicCodecs | undefined

  constructor(format: Format, options: SerdeOptions) {
    this.#format = format
    this.#options = options
    this.#subjects = new SubjectNames(options)
  }

  /** Encodes a value with its schema id, or adds the schema's GUID to `headers`. */
  serialize(value: T, context: SerdeContext, headers: RecordHeader[]): Uint8Array | Promise<Uint8Array> {
    const codecs = this.#codecsOf(context)
    const typeName = this.#format.typeNameOf(value)
    const writers = context.isInternal && !codecs.isStore ? codecs.internalWriters : codecs.writers
    const writer = writers.known(typeName)
    const isStrict = context.strictSchemas === true
    if (writer !== undefined && writer.rules === undefined) return this.#write(value, codecs, writer, headers, isStrict)
    const copy = this.copyValue(value) as T
    if (writer !== undefined) return this.#write(copy, codecs, writer, headers, isStrict)
    const found = writers.find(typeName, () => this.#findWriter({ ...codecs, context }, typeName))
    return found.then((one) => this.#write(copy, codecs, one, headers, isStrict))
  }

  /** Copies a value that is encoded later. */
  copyValue(value: unknown): unknown {
    return this.#format.needsCopies ? copyData(value) : value
  }

  /** Decodes a value with the schema that its prefix or header identifies. */
  deserialize(bytes: Uint8Array, context: SerdeContext, headers: readonly RecordHeader[]): T | Promise<T> {
    const codecs = this.#codecsOf(context)
    const header = schemaHeaderIn(headers, context.part)
    const id = header === undefined ? schemaIdOf(bytes) : guidOf(header)
    let start = header === undefined ? PREFIX_BYTES : 0
    let path = FIRST_MESSAGE
    if (this.#format.hasPath) {
      const found = readMessagePath(header ?? bytes, header === undefined ? PREFIX_BYTES : HEADER_BYTES)
      path = found.path
      if (header === undefined) start = found.end
    }
    const key = readerKeyOf(id, path)
    const reader = codecs.readers.known(key)
    if (reader !== undefined && reader.rules === undefined)
      return decode(codecs, id, reader, bytes, start, context) as T
    return codecs.readers
      .find(key, async () => {
        const found = await this.#findReader(codecs, id, path)
        await this.#addVersion(codecs, found)
        return found
      })
      .then((found) => {
        const { decoder, rules } = found
        return (
          rules === undefined
            ? decode(codecs, id, found, bytes, start, context)
            : readByRules({ bytes, start, context, headers, decoder, rules })
        ) as T
      })
  }

  /**
   * Loads the writer's schema and all versions of its subject, so that a state store can use the serde synchronously.
   * They stay cached until the next call, regardless of `latestTtlMs`.
   */
  async prepare(context: SerdeContext): Promise<void> {
    const { versions } = this.#codecsOf(context)
    const codecs = { ...this.#createCodecs(context, undefined), isStore: true, versions }
    const typeNames = new Set((await this.#format.typeNames?.()) ?? [''])
    for (const typeName of typeNames) {
      const writer = await codecs.writers.find(typeName, () => this.#findWriter(codecs, typeName))
      if (writer.rules !== undefined)
        throw new TypeError(`${writer.subject}: a state store cannot use a schema with rules`)
      await this.#loadReaders(codecs, writer)
      // Decoded Protobuf values name their message, which a serde without a schema knows only now.
      if (writer.encoder.message !== undefined) typeNames.add(writer.encoder.message.typeName)
    }
    this.#codecs[context.part].set(context.topic, codecs)
    this.#last = undefined
  }

  async #loadReaders(codecs: TopicCodecs, { subject, id, prefix }: Writer): Promise<void> {
    const { registry } = this.#options
    const path = this.#format.hasPath ? readMessagePath(prefix, PREFIX_BYTES).path : FIRST_MESSAGE
    const load = (schemaId: number) =>
      codecs.readers.find(readerKeyOf(schemaId, path), () => this.#findReader(codecs, schemaId, path))
    await load(id)
    const route = `/subjects/${encodeURIComponent(subject)}/versions`
    for (const version of await registry.request<number[]>('GET', `${route}?deleted=true`)) {
      const schema = await registry.request<{ id: number }>('GET', `${route}/${version}?deleted=true`)
      // Tolerate an old schema version that cannot be read, because the state store may have no values of that version.
      // Reading such a value fails later.
      await load(schema.id).catch((error: unknown) => {
        if (error instanceof RegistryClientError) throw error
      })
    }
  }

  /** Stores need a version's numeric id, and cannot run its rules. */
  async #addVersion(codecs: TopicCodecs, reader: Reader): Promise<void> {
    const { id, path, schema, decoder } = reader.written
    const { preferredId } = codecs.versions
    if (preferredId === undefined || decoder.encoder === undefined) return
    const warn = (reason: string) =>
      process.emitWarning(
        `stores and internal topics drop any fields that the schema ${id} of ${codecs.context.topic} adds (${reason}); give them a value serde with a schema that has these fields`,
      )
    const lookUp = async () => {
      const subject = await this.#subjects.find(codecs.context, decoder.recordName)
      return this.#options.registry.lookUp(subject, schema, { deleted: true })
    }
    try {
      const numericId = typeof id === 'number' ? id : (await lookUp()).id
      if (reader.rules !== undefined) {
        if (numericId > preferredId && reader.targetId !== preferredId) warn('it has read rules')
      } else if (numericId !== id) {
        await codecs.readers.find(readerKeyOf(numericId, path), async () => reader)
        codecs.versions.add(numericId, decoder)
      }
    } catch (error) {
      if (!(error instanceof RegistryClientError) || error.isTransient) throw error
      warn(error.message)
    }
  }

  #write(
    value: T,
    { versions }: TopicCodecs,
    writer: Writer,
    headers: RecordHeader[],
    isStrict: boolean,
  ): Uint8Array | Promise<Uint8Array> {
    const { encoder, decoder, prefix, rules } = writer
    this.#format.watch?.follow(isStrict)
    if (rules !== undefined) return this.#writeByRules({ value, rules, writer, headers, isStrict })
    const whole = decoder && versions.encode(value, writer, decoder, this.#output)
    return this.#finish(whole ?? encoder.encode(value, this.#output, prefix), writer, headers)
  }

  async #writeByRules({ value, rules, writer, headers, isStrict }: RuledRecord<T>): Promise<Uint8Array> {
    const { prefix } = writer
    const ruled = rules.domain && writer.encoder.forRules?.()
    const { encoder } = ruled ?? writer
    const given = ruled === undefined ? value : ruled.convert(value)
    const record = { original: given, headers: headers.slice() }
    const changed = rules.domain === undefined ? given : await rules.domain.run(given, record)
    this.#format.watch?.follow(isStrict)
    if (rules.encoding === undefined)
      return this.#finish(encoder.encode(changed, this.#output, prefix), writer, headers)
    const data = await rules.encoding.run(encoder.encode(changed, this.#output, NOTHING), record)
    return this.#finish(this.#output.copy(prefix, data as Uint8Array), writer, headers)
  }

  #finish(bytes: Uint8Array, { header, part }: Writer, headers: RecordHeader[]): Uint8Array {
    // A forwarded record may still carry the schema header that it was read with.
    if (headers.length > 0) removeSchemaHeader(headers, part)
    if (header !== undefined) headers.push(header)
    return bytes
  }

  #codecsOf(context: SerdeContext): TopicCodecs {
    const last = this.#last
    if (last !== undefined && last.context.topic === context.topic && last.context.part === context.part) return last
    const places = this.#codecs[context.part]
    let codecs = places.get(context.topic)
    if (codecs === undefined) {
      codecs = this.#createCodecs(context, this.#options.latestTtlMs)
      places.set(context.topic, codecs)
    }
    this.#last = codecs
    return codecs
  }

  #createCodecs(context: SerdeContext, ttlMs: number | undefined): TopicCodecs {
    const { clock, failureTtlMs } = this.#options.registry
    const options = { clock, failureTtlMs, countMax: TYPES_MAX, ...(ttlMs !== undefined && { ttlMs }) }
    return {
      context,
      writers: new Lookups(options),
      internalWriters: new Lookups(options),
      readers: new Lookups(options),
      versions: new ReadVersions(this.#format.watch),
    }
  }

  async #findWriter(codecs: TopicCodecs, typeName: string): Promise<Writer> {
    const { context, isStore, versions } = codecs
    const { schemaIdIn, schemaId, schemaGuid } = this.#options
    const given = this.#format.given(typeName)
    const own = writesGiven(this.#options) ? await given?.encoder() : undefined
    const subject = await this.#subjects.find(context, given === undefined ? typeName : await given.recordName())
    const schema = await chooseSchema(subject, given, this.#options)
    // For a nested Protobuf message, the index path must come from the registry's copy of the schema, because
    // normalization removes map entry messages and so changes the indexes.
    const isNested = own !== undefined && this.#format.hasPath && readMessagePath(own.path, 0).path.length > 1
    const encoder = own === undefined || isNested ? await this.#format.encoder(schema, typeName) : own
    const { part } = context
    const rules = await this.#writeRules(schema, { ...context, subject }, encoder)
    const common = { subject, id: schema.id, encoder, part, rules }
    const isPinned = !writesGiven(this.#options) && (schemaId ?? schemaGuid) !== undefined
    // Equal keys must have equal bytes, and other readers of a topic expect its latest version.
    const mayChoose = part === 'value' && (isStore || context.isInternal) && !given && !isPinned
    if (mayChoose) {
      versions.preferredId = schema.id
      // The first records are read before an internal topic is written, so their GUIDs were not looked up.
      for (const reader of new Set(codecs.readers.values()))
        if (typeof reader.written.id === 'string') await this.#addVersion(codecs, reader)
    }
    if (isStore || mayChoose || choiceFor(schemaIdIn, part) !== 'header') {
      const path = this.#format.hasPath ? readMessagePath(encoder.path, 0).path : FIRST_MESSAGE
      const decoder = mayChoose ? await this.#format.decoder(schema, path) : undefined
      return { ...common, decoder, prefix: prefixOf(schema.id, encoder.path), header: undefined }
    }
    if (schema.guid === undefined) {
      throw new TypeError('the registry does not report GUIDs, which headers need; use prefixes')
    }
    return { ...common, prefix: NOTHING, header: headerOf(schema.guid, encoder.path, part) }
  }

  async #findReader({ context }: TopicCodecs, id: number | string, path: MessagePath): Promise<Reader> {
    const { registry, useLatest = false, latestWith, rules: ruleOptions = {} } = this.#options
    const written = await (typeof id === 'string'
      ? registry.schemaOfGuid(id)
      : registry.schemaOf(id, await this.#subjects.findForReading(context)))
    const decoder = await this.#format.decoder(written, path)
    const plain = { decoder, rules: undefined, written: { id, path, schema: written, decoder } }
    const wantsLatest = useLatest || latestWith !== undefined
    if (!wantsLatest && written.ruleSet === undefined) return plain
    const subject = await this.#subjects.find(context, decoder.recordName)
    // Few schemas have rules, so the rule engine is imported only when needed.
    const [{ migrationsOf, readRulesOf }, { RuleRuntime }] = await loadRules()
    const runtime = new RuleRuntime(registry, ruleOptions)
    const codecs = { ...context, subject }
    if (!wantsLatest)
      return { ...plain, rules: readRulesOf({ written }, codecs, { values: decoder, migrations: [], runtime }) }
    const target = await (latestWith === undefined
      ? registry.latest(subject)
      : registry.latestWith(subject, latestWith))
    const migrations = await migrationsOf({ written, target }, codecs, runtime)
    const isMigrated = migrations.length > 0
    const latest = await this.#format.decoder(written, path, { schema: target, isMigrated })
    return {
      ...plain,
      decoder: latest,
      targetId: target.id,
      rules: readRulesOf({ written, target }, codecs, { values: latest, migrations, runtime }),
    }
  }

  async #writeRules(
    schema: StoredSchema,
    codecs: SerdeContext & { readonly subject: string },
    encoder: Encoder,
  ): Promise<WriteRules | undefined> {
    if (schema.ruleSet === undefined) return undefined
    const [{ writeRulesOf }, { RuleRuntime }] = await loadRules()
    const { registry, rules = {} } = this.#options
    return writeRulesOf(schema, codecs, encoder, new RuleRuntime(registry, rules))
  }
}

interface RuledRecord<T> {
  readonly value: T
  readonly rules: WriteRules
  readonly writer: Writer
  readonly headers: RecordHeader[]
  readonly isStrict: boolean
}

interface RuledBytes {
  readonly bytes: Uint8Array
  readonly start: number
  readonly context: SerdeContext
  readonly headers: readonly RecordHeader[]
  readonly decoder: Decoder
  readonly rules: ReadRules
}

function decode(
  codecs: TopicCodecs,
  id: number | string,
  reader: Reader,
  bytes: Uint8Array,
  start: number,
  context: SerdeContext,
) {
  const { decoder } = reader.written
  if (decoder.encoder !== undefined && typeof id === 'number') codecs.versions.add(id, decoder)
  return reader.decoder.decode(bytes, start, context)
}

function readerKeyOf(id: number | string, path: MessagePath): number | string {
  return path === FIRST_MESSAGE ? id : `${id} ${path.join()}`
}

const loadRules = () => Promise.all([import('./rules/schema-rules.ts'), import('./rules/rule-runtime.ts')])

async function readByRules({ bytes, start, context, headers, decoder, rules }: RuledBytes): Promise<unknown> {
  const ruled = rules.domain !== undefined || rules.migrations.length > 0 ? decoder.forRules?.() : undefined
  if (ruled !== undefined)
    return ruled.convert(await readByRules({ bytes, start, context, headers, decoder: ruled.decoder, rules }))
  const record = { original: bytes, headers }
  const { encoding, migrations, domain } = rules
  let value: unknown
  if (encoding === undefined) value = decoder.decode(bytes, start, context)
  else value = decoder.decode((await encoding.run(bytes.subarray(start), record)) as Uint8Array, 0, context)
  for (const migration of migrations) value = await migration.run(value, record)
  if (decoder.settle !== undefined) value = decoder.settle(value)
  return domain === undefined ? value : domain.run(value, record)
}
