import type { Client, ConsumedRecord } from '@ottla/client'
import {
  type BuiltInDecoder,
  bufferOf,
  createBuiltInDecoder,
  matchPrimitive,
  primitiveTypes,
  type ShownRecord,
  shownBytes,
  someJson,
  UsageError,
} from '@ottla/record-io'
import { GuardedFilter } from '@ottla/record-io/guarded-filter'
import { describeRounding } from '@ottla/record-io/internal/filter-input'
import { matchJson, someSpelling } from '@ottla/record-io/internal/json-spelling'
import { type RegistryClient, RegistryClientError } from '@ottla/serdes'
import { InvalidSchemaError, JsonRecords, type JsonStyle, MessageTypeError } from '@ottla/serdes/schemas'
import { z } from 'zod'
import { requireReadable } from '../calls/subject-permissions.ts'
import { requireNoSecrets } from '../service-topic-guard.ts'
import { type MaskedRecord, type Masks, masked } from './masks.ts'
import { formatOf } from './message.ts'
import { compileProtoFiles } from './proto-files.ts'

const flag = z.stringbool().default(false)
const text = z.string().max(10_000).optional()

/** How to read keys and values that have no schema id: as a binary type, or as a message of a Protobuf subject or file. */
export const partTypes = {
  keyType: z.enum(primitiveTypes).optional(),
  valueType: z.enum(primitiveTypes).optional(),
  keySubject: text,
  valueSubject: text,
  keyFiles: text,
  valueFiles: text,
  keyMessage: text,
  valueMessage: text,
}

/** A message query. Its fields are parsed from strings, as in the page's URL. */
export const messageQuery = z.object({
  topic: z.string().min(1).max(249),
  partition: z.coerce.number().int().min(0).optional(),
  from: z.enum(['newest', 'oldest', 'offset', 'time', 'live']).default('newest'),
  /** The offset, or the time in milliseconds since the epoch. */
  at: z.coerce.number().int().min(0).default(0),
  /** The latest timestamp to include, in milliseconds since the epoch. */
  until: z.coerce.number().int().min(0).optional(),
  key: text,
  text,
  filter: text,
  ...partTypes,
  control: flag,
  committed: flag,
})

export type MessageQuery = z.output<typeof messageQuery>

export interface SelectionSources {
  readonly client: Client
  readonly registry: RegistryClient | undefined
  readonly masks: Masks
  readonly allowsSecretTopics?: boolean | undefined
}

const FILTER_LIMITS = { timeMs: 1_000, memoryBytes: 128 * 1024 * 1024 }
/** A search yields to the event loop after this many milliseconds of work, so that other requests are served. */
const TURN_MS = 20

/** Decodes, masks and filters the records of one topic, in that order. */
export class Selection {
  scanned = 0
  readonly #query: MessageQuery
  readonly #client: Client
  readonly #fields: ReadonlySet<string>
  readonly #text: RegExp | undefined
  readonly #decodeBuiltIn: BuiltInDecoder
  readonly #isTypedKey: ((key: Uint8Array | null) => boolean) | undefined
  readonly #isJsonKey: (json: string) => boolean
  /** The wanted key, if it is spelled like the hex that the page shows for a binary one. */
  readonly #hexKey: Buffer | undefined
  #json: JsonRecords | undefined
  #filter: GuardedFilter | undefined
  #schemaProblem: string | undefined

  /**
   * Creates a `Selection`. The query's filter runs on a separate thread, which ends when `close` is called or `signal`
   * is aborted.
   */
  static async open(query: MessageQuery, sources: SelectionSources, signal: AbortSignal): Promise<Selection> {
    const { topic, keyType, valueType } = query
    await requireNoSecrets(sources, topic)
    if ((keyType ?? valueType) !== undefined && sources.masks.fieldsOf(topic).size > 0) {
      throw new UsageError(
        'A topic with masked fields cannot be read as numbers or UUIDs, which could show the hidden bytes',
      )
    }
    const decoder = await createBuiltInDecoder({
      keyType,
      valueType,
      internalTopics: topic.startsWith('__'),
      compactRows: true,
    })
    const selection = new Selection(query, sources, decoder)
    for (const part of ['key', 'value'] as const) await selection.#assumeProtobuf(part, sources)
    if (query.filter) {
      const options = { limits: FILTER_LIMITS, label: 'The filter', clock: sources.client.clock, signal }
      selection.#filter = await GuardedFilter.compile(query.filter, options)
    }
    return selection
  }

  private constructor(query: MessageQuery, { client, registry, masks }: SelectionSources, decoder: BuiltInDecoder) {
    this.#decodeBuiltIn = decoder
    this.#isTypedKey = query.key && query.keyType ? matchPrimitive(query.key, query.keyType) : undefined
    this.#isJsonKey = matchJson(query.key ?? '')
    const digits = query.key?.replace(/^0x|\s/g, '') ?? ''
    this.#hexKey = /^([\da-f]{2})+$/i.test(digits) ? Buffer.from(digits, 'hex') : undefined
    this.#query = query
    this.#client = client
    this.#fields = masks.fieldsOf(query.topic)
    this.#json = new JsonRecords(registry)
    this.#text = query.text ? new RegExp(query.text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'i') : undefined
  }

  async #assumeProtobuf(part: 'key' | 'value', { client, registry }: SelectionSources): Promise<void> {
    const { [`${part}Subject` as const]: subject, [`${part}Message` as const]: message } = this.#query
    const files = this.#query[`${part}Files`]
    if (subject && files) throw new UsageError(`The ${part} takes a Protobuf subject or files, but not both`)
    if (!subject && !files) {
      if (message) throw new UsageError(`The ${part}'s message type needs a Protobuf subject or file`)
      return
    }
    if (subject && registry === undefined) throw new UsageError('The console was started without a schema registry')
    if (this.#fields.size > 0)
      throw new UsageError('A topic with masked fields cannot be read with another schema, which could rename them')
    if (subject) await requireReadable(client, [subject])
    try {
      const schema = subject ? await registry!.latest(subject) : compileProtoFiles(files!)
      await this.#json?.assumeProtobuf(part, schema, message || undefined)
    } catch (cause) {
      const isMissing = cause instanceof RegistryClientError && cause.status === 404
      if (!(isMissing || cause instanceof MessageTypeError || cause instanceof InvalidSchemaError)) throw cause
      throw new UsageError(`The ${part} cannot be read with ${subject || 'these files'}: ${cause.message}`, { cause })
    }
  }

  close(): void {
    this.#filter?.close()
  }

  get isSelective(): boolean {
    return Boolean(this.#query.key || this.#query.text || this.#query.filter)
  }

  /** Non-fatal problems with individual records. */
  get notes(): string[] {
    const { failedCount, firstFailure } = this.#filter?.failures ?? {}
    const thrown = firstFailure && `The filter threw for ${failedCount} of the messages, first ${firstFailure}`
    const rounding = describeRounding(this.#query.filter ?? '')
    return [this.#schemaProblem, thrown, rounding && `The filter ${rounding}`].filter((note) => note !== undefined)
  }

  async select(records: readonly ConsumedRecord[], signal?: AbortSignal): Promise<MaskedRecord[]> {
    const { clock } = this.#client
    const chosen: MaskedRecord[] = []
    let turnMs = clock.monotonicMs()
    for (const raw of records) {
      this.scanned += 1
      if (raw.isControl && !this.#query.control) continue
      if (this.#query.until !== undefined && raw.timestampMs > this.#query.until) continue
      // Await only if necessary, because most records decode synchronously.
      const pending = this.#show(raw, 'readable')
      const shown = pending instanceof Promise ? await pending : pending
      if (this.#matches(shown)) chosen.push(shown)
      if (clock.monotonicMs() - turnMs > TURN_MS) {
        await clock.sleep(0, signal)
        turnMs = clock.monotonicMs()
      }
    }
    const verdicts = await this.#filter?.test(chosen, signal)
    return verdicts === undefined ? chosen : chosen.filter((_, index) => verdicts[index])
  }

  /**
   * Like `select`, but returns Avro data in Avro's standard JSON encoding, as `ottla export` does. All records must be
   * from one partition.
   */
  async selectForExport(records: readonly ConsumedRecord[], signal: AbortSignal): Promise<MaskedRecord[]> {
    const byOffset = new Map(records.map((record) => [record.offset, record]))
    const exported: MaskedRecord[] = []
    for (const shown of await this.select(records, signal)) {
      const pending = shown.avro === undefined ? shown : this.#show(byOffset.get(shown.offset)!, 'standard')
      exported.push(pending instanceof Promise ? await pending : pending)
    }
    return exported
  }

  /** Returns the Protobuf message type of a record's key or value. The record must come from `select`. */
  messageTypeOf(record: ShownRecord, part: 'key' | 'value'): string | undefined {
    if (record[`${part}Json`] === undefined || record[`${part}Format`] !== undefined) return undefined
    return this.#json?.messageTypeOf(record[part]!, { topic: record.topic, part }, record.headers)
  }

  #show(raw: ConsumedRecord, avroStyle: JsonStyle): MaskedRecord | Promise<MaskedRecord> {
    const record = this.#decodeBuiltIn(raw)
    const key = record.keyJson ?? this.#decoded(record, 'key', avroStyle)
    const value = record.valueJson ?? this.#decoded(record, 'value', avroStyle)
    const mask = ([keyJson, valueJson]: readonly (string | undefined)[]) => {
      if (keyJson === undefined && valueJson === undefined) return masked(record, this.#fields)
      const avro = avroStyle === 'readable' ? this.#json?.readableAvroOf(record, { keyJson, valueJson }) : undefined
      return masked({ ...record, keyJson, valueJson, avro }, this.#fields)
    }
    return key instanceof Promise || value instanceof Promise
      ? Promise.all([key, value]).then(mask)
      : mask([key, value])
  }

  #matches(record: ShownRecord): boolean {
    const { key } = this.#query
    const textOf = (bytes: Uint8Array | null) => (bytes === null ? '' : bufferOf(bytes).toString())
    const keyText = () => textOf(shownBytes(record.key, record.keyJson))
    const isHexKey = () => record.key !== null && this.#hexKey?.equals(record.key) && formatOf(this.#hexKey) === 'hex'
    if (this.#isTypedKey !== undefined) {
      if (!this.#isTypedKey(record.key)) return false
    } else if (key && !this.#isJsonKey(keyText()) && !someJson(record, 'key', this.#isJsonKey) && !isHexKey())
      return false
    if (this.#text !== undefined) {
      const headers = record.headers.flatMap((header) => [header.key, textOf(header.value)])
      const hasText = (part: string) => someSpelling(part, (text) => this.#text!.test(text))
      const parts = [record.valueJson === undefined ? textOf(record.value) : '', keyText(), ...headers]
      return parts.some(hasText) || someJson(record, 'value', hasText) || someJson(record, 'key', hasText)
    }
    return true
  }

  #decoded(
    record: ConsumedRecord,
    part: 'key' | 'value',
    avroStyle: JsonStyle,
  ): string | undefined | Promise<string | undefined> {
    const bytes = record[part]
    if (bytes === null || record.isControl) return undefined
    const showBytes = (error: unknown) => {
      // Stop decoding after a registry failure, or every record would wait for the unreachable registry.
      if (error instanceof RegistryClientError) this.#json = undefined
      const place = `partition ${record.partition}, offset ${record.offset}`
      // Decoding errors quote the data, which may belong to a masked field.
      const isSafe = this.#fields.size === 0 || error instanceof RegistryClientError
      const reason = isSafe ? (error as Error).message : 'the reason is hidden, because the topic has masked fields'
      this.#schemaProblem ??= `The ${part} at ${place} could not be decoded: ${reason}`
      return undefined
    }
    try {
      const json = this.#json?.read(bytes, { topic: record.topic, part }, record.headers, avroStyle)
      const noteMissing = (decoded: string | undefined) => {
        const id = decoded === undefined && this.#json?.findMissingSchema(bytes, part, record.headers)
        if (id) {
          const place = `The ${part} at partition ${record.partition}, offset ${record.offset}`
          this.#schemaProblem ??= `${place} is shown as bytes. It seems to have the schema ${id}, which the registry does not have or does not show to this user.`
        }
        return decoded
      }
      return json instanceof Promise ? json.then(noteMissing, showBytes) : noteMissing(json)
    } catch (error) {
      return showBytes(error)
    }
  }
}
