import type { ConsumedRecord } from '@ottla/client'
import type { SchemaAndValue } from '@ottla/connect-data'
import { ConfigError, DataError } from '@ottla/connect-data'
import { type Logger, shorten, splitList } from '@ottla/platform'
import type { Gap } from '@ottla/platform/gaps'
import type { RecordHeader } from '@ottla/protocol/record'
import { isCompact, NEEDS_EVENTS } from '../changes/compact-rows.ts'
import { keepsRecords } from '../changes/read-steps.ts'
import { type ConfigDef, type Properties, parseConfig } from '../config/config-def.ts'
import { withPrefix } from '../config/properties.ts'
import { InferredHeader } from '../converters/header/inferred-header.ts'
import { SimpleHeaderConverter } from '../converters/header/simple-header-converter.ts'
import type { Converter, HeaderConverter, Predicate, RecordMapper, Transformation } from '../plugin.ts'
import { shortNames } from '../plugin-name.ts'
import type { ConnectRecord, SinkRecord } from '../record.ts'
import { conditionSettings } from '../settings/connector-settings.ts'
import { MapperSlot } from './mapper-slot.ts'
import { converterSettings, type Owners } from './pipeline-steps.ts'
import { knownPlugin, type Plugins } from './plugins.ts'

/** The pipeline stage at which a record failed, as named in dead letter headers. */
export interface Stage {
  /** A transform's name in the connector's settings. */
  readonly alias?: string
  readonly name:
    | 'KEY_CONVERTER'
    | 'VALUE_CONVERTER'
    | 'HEADER_CONVERTER'
    | 'TRANSFORMATION'
    | 'TASK_POLL'
    | 'TASK_PUT'
    | 'KAFKA_PRODUCE'
  readonly className: string
  /** Names the step as the connector's config does. */
  readonly label: string
  /** Says which settings to check if the step fails. */
  readonly remedy?: string
}

/** A serialized record, ready for the producer. */
export interface EncodedRecord {
  readonly topic: string
  readonly partition: number | undefined
  readonly timestampMs: number | undefined
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
}

type Step<Instance> = Stage & { readonly instance: Instance }
type Link<Instance = Transformation> = Step<Instance> & {
  readonly alias: string
  readonly predicate: Predicate | undefined
  readonly negate: boolean
}
type Later<T> = T | Promise<T>

/** A transform that may wait, and the synchronous ones between it and the next such transform. */
export type MapperStep = Link<RecordMapper> & { readonly slot: MapperSlot; readonly following: Link[] }

/** The settings with which Kafka's transforms name the fields that they work on. */
const FIELD_SETTINGS = ['field', 'fields', 'spec']

export const UNPARSED: SchemaAndValue = { schema: { type: 'bytes', optional: true }, value: null }

/**
 * The converters and transforms between a task and its topics. A promise is allocated for a record only if a converter
 * must wait.
 */
export class Pipeline {
  /** The stage that ran last. After an error, it is the stage that failed. */
  stage: Stage
  /** Whether `decode` leaves a value of schemaless JSON to `parseValue`, unless a transform needs it. */
  defersJson = false
  /** These run after `transform` or `decode`, each for a whole batch. */
  readonly mappers: MapperStep[] = []
  readonly #key: Step<Converter>
  readonly #value: Step<Converter>
  readonly #headers: Step<HeaderConverter>
  /** The transforms before the first mapper. */
  readonly #chain: Link[] = []
  /** The header that is being converted. */
  #headerName = ''

  /** A converter that the connector does not configure is taken from the worker's settings. */
  constructor(plugins: Plugins, owners: Owners, logger?: Logger) {
    const { connector } = owners
    const step = <T>(
      name: Stage['name'],
      setting: string,
      known: ReadonlyMap<string, ConverterFactory<T>>,
    ): Step<T> => {
      const converter = converterSettings(owners, setting, known)
      const plugin = knownPlugin(known, setting, converter.name)
      const instance = plugin.create(converter.properties, name === 'KEY_CONVERTER')
      const { className } = plugin
      const label = `${connector[setting] === undefined ? "The worker's " : ''}${setting} (${shortNames(className)[0]})`
      const remedy = `Set ${setting} and the ${setting}.* settings of this connector to a format that fits the data`
      return { name, className, label, remedy, instance }
    }
    this.#key = step('KEY_CONVERTER', 'key.converter', plugins.converters)
    this.#value = step('VALUE_CONVERTER', 'value.converter', plugins.converters)
    this.#headers = step('HEADER_CONVERTER', 'header.converter', plugins.headerConverters)
    for (const alias of splitList(connector.transforms)) {
      const { instance, ...link } = linkOf(plugins, connector, alias, logger)
      if ('apply' in instance) (this.mappers.at(-1)?.following ?? this.#chain).push({ ...link, instance })
      else this.mappers.push({ ...link, instance, slot: new MapperSlot(instance), following: [] })
    }
    this.stage = this.#key
  }

  get hasTransforms(): boolean {
    return this.#chain.length > 0 || this.mappers.length > 0
  }

  get #links(): Link[] {
    return [...this.#chain, ...this.mappers.flatMap(({ following }) => following)]
  }

  /** Passes on the gaps of all converters and transforms. */
  watchLosses(onLoss: (loss: Gap | string) => void): void {
    for (const { instance, alias } of this.#links) instance.watchLosses?.((loss) => onLoss(inTransform(loss, alias)))
    this.watchConverters(onLoss, false)
    this.#headers.instance.watchLosses?.((loss) => onLoss(inHeader(loss, this.#headerName)), false)
  }

  /** Replaces the listener for the gaps of the key and value converters. */
  watchConverters(onLoss: (loss: Gap, alter?: () => void) => void, keepsDigits: boolean): void {
    const listener = (loss: Gap | string, alter?: () => void) =>
      onLoss(typeof loss === 'string' ? { code: 'VALUE_REPLACED', subject: loss, detail: loss } : loss, alter)
    // Ottla's own converters name each dropped field instead.
    const onUndeclared = () => onLoss({ code: 'FIELD_DROPPED', subject: 'JSON properties that their schema lacks' })
    for (const { instance } of [this.#key, this.#value]) instance.watchLosses?.(listener, keepsDigits, onUndeclared)
  }

  /** Applies synchronous transforms, by default those before the first mapper. Returns null if one drops the record. */
  transform<R extends ConnectRecord>(record: R, chain: readonly Link[] = this.#chain): R | null {
    let changed: R | null = record
    for (const link of chain) {
      this.stage = link
      if (!appliesTo(link, changed)) continue
      changed = link.instance.apply(changed)
      if (changed === null) return null
    }
    return changed
  }

  encode(record: ConnectRecord): Later<EncodedRecord> {
    const { topic } = record
    const converter = this.#enter(this.#headers)
    const headers = record.headers.map(({ key, schema, value }) => {
      this.#headerName = key
      return { key, value: converter.fromConnectHeader(topic, key, schema, value) }
    })
    const key = this.#enter(this.#key).fromConnectData(topic, record.keySchema, record.key, headers)
    // The synchronous path has no closures, because it runs for every record.
    if (key instanceof Promise) return key.then((bytes) => this.#encodeValue(record, bytes, headers))
    return this.#encodeValue(record, key, headers)
  }

  /** Deserializes a consumed record and applies the transforms. */
  decode(raw: ConsumedRecord): Later<SinkRecord | null> {
    const key = this.#enter(this.#key).toConnectData(raw.topic, raw.key, raw.headers)
    return key instanceof Promise ? key.then(this.#decodeValue.bind(this, raw)) : this.#decodeValue(raw, key)
  }

  parseValue(raw: ConsumedRecord): SchemaAndValue {
    return this.#enter(this.#value).toConnectData(raw.topic, raw.value, raw.headers) as SchemaAndValue
  }

  /** Returns a record that has only the position and the timestamp of one that cannot be decoded. */
  withoutContent(raw: ConsumedRecord): SinkRecord {
    const nothing = { schema: null, value: null }
    return this.#sinkRecord({ ...raw, headers: [] }, nothing, nothing)
  }

  close(): void {
    for (const { instance } of [this.#key, this.#value, this.#headers, ...this.#links]) instance.close?.()
    for (const { predicate } of [...this.#links, ...this.mappers]) predicate?.close?.()
  }

  #encodeValue(record: ConnectRecord, key: Uint8Array | null, headers: RecordHeader[]): Later<EncodedRecord> {
    const value = this.#enter(this.#value).fromConnectData(record.topic, record.valueSchema, record.value, headers)
    if (value instanceof Promise) return value.then((bytes) => encodedRecord(record, key, bytes, headers))
    return encodedRecord(record, key, value, headers)
  }

  #decodeValue(raw: ConsumedRecord, key: SchemaAndValue): Later<SinkRecord | null> {
    const mayDefer = this.defersJson && !this.hasTransforms && raw.value !== null
    if (mayDefer && this.#value.instance.isPlainJson?.(raw.value, raw.headers))
      return this.#sinkRecord(raw, key, UNPARSED)
    const value = this.#enter(this.#value).toConnectData(raw.topic, raw.value, raw.headers)
    if (value instanceof Promise) return value.then(this.#transformDecoded.bind(this, raw, key))
    return this.#transformDecoded(raw, key, value)
  }

  #transformDecoded(raw: ConsumedRecord, key: SchemaAndValue, value: SchemaAndValue): SinkRecord | null {
    return this.transform(this.#sinkRecord(raw, key, value))
  }

  #enter<Instance>(step: Step<Instance>): Instance {
    this.stage = step
    return step.instance
  }

  #sinkRecord(raw: ConsumedRecord, key: SchemaAndValue, value: SchemaAndValue): SinkRecord {
    const { topic, partition, offset } = raw
    const converter = this.#enter(this.#headers)
    return {
      kind: 'sink',
      topic,
      partition,
      offset,
      keySchema: key.schema,
      key: key.value,
      valueSchema: value.schema,
      value: value.value,
      headers: raw.headers.map((header) => {
        this.#headerName = header.key
        const converted = converter.toConnectHeader(topic, header.key, header.value)
        return converter instanceof SimpleHeaderConverter
          ? new InferredHeader(header, converted)
          : { key: header.key, ...converted }
      }),
      timestamp: raw.timestampMs < 0 ? null : raw.timestampMs,
      timestampType: raw.timestampType === 'append' ? 'LogAppendTime' : 'CreateTime',
      originalTopic: topic,
      originalPartition: partition,
      originalOffset: offset,
    }
  }
}

export function appliesTo(link: Link<unknown>, record: ConnectRecord): boolean {
  if (link.predicate?.test(record) === link.negate) return false
  if (isCompact(record) && !keepsRecords(link.className))
    throw new DataError(`the record has many rows in the compact form. ${NEEDS_EVENTS}`)
  return true
}

/** The subject leaves out the header's name, because records choose it and each subject is stored. */
function inHeader(loss: Gap, name: string): Gap {
  const detail = `in the header ${shorten(name, 100)}, ${loss.detail ?? 'a value was changed'}`
  return { ...loss, subject: `headers.${loss.subject}`, detail }
}

interface ConverterFactory<T> {
  readonly className: string
  readonly config: ConfigDef
  create(properties: Properties, isKey: boolean): T
}

function encodedRecord(
  { topic, partition, timestamp }: ConnectRecord,
  key: Uint8Array | null,
  value: Uint8Array | null,
  headers: readonly RecordHeader[],
): EncodedRecord {
  return { topic, partition: partition ?? undefined, timestampMs: timestamp ?? undefined, key, value, headers }
}

/** Several transforms can report the same gap. Its subject stays, because stored acknowledgements refer to it. */
function inTransform(loss: Gap | string, alias: string): Gap | string {
  if (typeof loss === 'string' || loss.detail === undefined) return loss
  return { ...loss, detail: `in the transform ${alias}, ${loss.detail}` }
}

function linkOf(
  plugins: Plugins,
  connector: Properties,
  alias: string,
  logger: Logger | undefined,
): Link<Transformation | RecordMapper> {
  const { type, predicate, negate, ...properties } = withPrefix(connector, `transforms.${alias}.`)
  const plugin = knownPlugin(plugins.transformations, `transforms.${alias}.type`, type)
  const condition = parseConfig(conditionSettings, { predicate, negate })
  const given = Object.keys(properties).map((name) => `transforms.${alias}.${name}`)
  const fields = FIELD_SETTINGS.flatMap((name) => (properties[name] ? `${name}=${properties[name]}` : []))
  return {
    name: 'TRANSFORMATION',
    alias,
    className: plugin.className,
    label: `The transform ${alias} (${[shortNames(plugin.className)[0], ...fields].join(', ')})`,
    remedy: `Correct ${given.join(' or ') || `transforms.${alias}.type`}, or limit the transform to the records that it fits with transforms.${alias}.predicate`,
    instance: plugin.create(properties, logger),
    predicate: condition.predicate ? predicateOf(plugins, connector, condition.predicate) : undefined,
    negate: condition.negate,
  }
}

function predicateOf(plugins: Plugins, connector: Properties, alias: string): Predicate {
  const { type, ...properties } = withPrefix(connector, `predicates.${alias}.`)
  if (!splitList(connector.predicates).includes(alias)) throw new ConfigError(`predicates does not name ${alias}`)
  return knownPlugin(plugins.predicates, `predicates.${alias}.type`, type).create(properties)
}
