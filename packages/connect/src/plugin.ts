import type { CallContext } from '@ottla/client'
import type { ConnectSchema, ConnectValue, SchemaAndValue } from '@ottla/connect-data'
import type { Logger } from '@ottla/platform'
import type { Gap } from '@ottla/platform/gaps'
import type { RecordHeader } from '@ottla/protocol/record'
import type { ConfigDef, Properties } from './config/config-def.ts'
import type { Original } from './config/original-settings.ts'
import type { ConnectRecord } from './record.ts'

/**
 * Converts record keys or values between Connect data and bytes. A method returns a promise only if it must make a
 * request, such as to a schema registry for the first record of a schema.
 */
export interface Converter {
  /** Serializes a key or value. Throws a DataError if the converter cannot represent it. */
  fromConnectData(
    topic: string,
    schema: ConnectSchema | null,
    value: ConnectValue,
    /** The record's headers. A converter may add to them. */
    headers?: RecordHeader[],
  ): Uint8Array | null | Promise<Uint8Array | null>
  /** Deserializes a key or value. Throws a DataError if the bytes are invalid. */
  toConnectData(
    topic: string,
    bytes: Uint8Array | null,
    headers?: readonly RecordHeader[],
  ): SchemaAndValue | Promise<SchemaAndValue>
  /** Whether `toConnectData` would synchronously read these bytes as schemaless JSON. */
  isPlainJson?(bytes: Uint8Array, headers: readonly RecordHeader[]): boolean
  /**
   * Makes both directions call `onLoss` for each value that they change or drop. With `keepsDigits`, schemaless numbers
   * keep all their digits, so an integer outside int64 becomes a Decimal. `onUndeclared` is called for each JSON property
   * that is dropped because its schema lacks it. If `onLoss` calls `alter`, the converter substitutes a different value.
   */
  watchLosses?(
    onLoss: (problem: Gap | string, alter?: () => void) => void,
    keepsDigits: boolean,
    onUndeclared?: () => void,
  ): void
  /** Releases resources when the task stops. */
  close?(): void
}

/** Converts header values between Connect data and bytes. */
export interface HeaderConverter {
  /** Serializes a header value. */
  fromConnectHeader(topic: string, name: string, schema: ConnectSchema | null, value: ConnectValue): Uint8Array | null
  /** Deserializes a header value. */
  toConnectHeader(topic: string, name: string, bytes: Uint8Array | null): SchemaAndValue
  /** Makes both directions call `onLoss` for each value that they change or drop. */
  watchLosses?(onLoss: (loss: Gap) => void, keepsDigits: boolean): void
  /** Releases resources when the task stops. */
  close?(): void
}

/** A single message transform. It never mutates its input, and returns null to drop a record. */
export interface Transformation {
  /** Returns the transformed record, or null to drop it. */
  apply<R extends ConnectRecord>(record: R): R | null
  /** Makes `apply` call `onLoss` for each value that it changes or drops unasked. A string is a possible gap. */
  watchLosses?(onLoss: (problem: Gap | string) => void): void
  /** Releases resources when the task stops. */
  close?(): void
}

/** The context that a worker passes to the `start` of a transform. */
export interface TransformContext {
  /** The name of the connector. */
  readonly connectorName: string
  /** Writes to the worker's log. */
  readonly logger: Logger
  /** Aborted when the task must stop. */
  readonly signal: AbortSignal
}

/** A transform that may wait, and that makes any number of records from one. `defineTransform` creates it from `start`. */
export interface RecordMapper {
  /** How many calls of `map` may run at once. */
  readonly concurrency: number
  /** Called before the first record, and again after `close` if the task waits for the end of an error. */
  open(context: TransformContext): Promise<void>
  /** Returns the records that replace one record. An empty array drops it. */
  map<R extends ConnectRecord>(record: R, call: CallContext): R[] | Promise<R[]>
  /** Releases timers and connections when the task stops. */
  close(): void | Promise<void>
}

/** Describes a transform that has `start`, and creates instances of it. */
export interface MapperPlugin extends Plugin<RecordMapper>, Pick<TransformationPlugin, 'keepsTopic'> {
  /** Marks a transform. */
  readonly kind: 'transformation'
}

/** Selects the records to which a transform applies. */
export interface Predicate {
  /** Whether the record matches. */
  test(record: ConnectRecord): boolean
  /** Releases resources when the task stops. */
  close?(): void
}

/** Describes a plug-in (a converter, transform or predicate) and creates instances of it. */
export interface Plugin<T> {
  /** The class name used in settings, as in Kafka Connect: `org.apache.kafka.connect.transforms.Cast$Value`. */
  readonly className: string
  /** Other accepted names for the plug-in. */
  readonly aliases?: readonly string[]
  /** The version of the plug-in, as `ottla connect plugins` shows it. */
  readonly version?: string
  /** The declarations of the plug-in's settings. */
  readonly config: ConfigDef
  /** The Java plug-in that this one replaces. */
  readonly original?: Original
  /** Creates an instance. Throws a ConfigError if the settings are invalid. */
  create(properties: Properties): T
}

/** Describes a transform and creates instances of it. */
export interface TransformationPlugin extends Plugin<Transformation> {
  /** Whether every record keeps its topic. Without it, `ottla apply` assumes that a source can write any topic. */
  keepsTopic?(properties: Properties): boolean
  /** Creates a transform. The worker passes the logger of the task. */
  create(properties: Properties, logger?: Logger): Transformation
}

/** Describes a converter and creates instances of it. */
export interface ConverterPlugin extends Plugin<Converter> {
  /** Creates a converter. `isKey` is true for `key.converter` and false for `value.converter`. */
  create(properties: Properties, isKey?: boolean): Converter
}
