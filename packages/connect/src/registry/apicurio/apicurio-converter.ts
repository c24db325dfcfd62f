import type { ConnectSchema, ConnectValue } from '@ottla/connect-data'
import { DataError } from '@ottla/connect-data'
import { bufferOf } from '@ottla/platform'
import type { RecordHeader } from '@ottla/protocol/record'
import { Lookups } from '@ottla/serdes/formats'
import { type Properties, parseConfig } from '../../config/config-def.ts'
import { withPrefix } from '../../config/properties.ts'
import type { Converter, ConverterPlugin } from '../../plugin.ts'
import { translated } from '../registry-converter.ts'
import type { ApicurioFormat, Read, Write } from './apicurio-format.ts'
import { ApicurioRegistry } from './apicurio-registry.ts'
import { type ApicurioConfig, apicurioOriginal, apicurioSettings } from './apicurio-settings.ts'
import { avroFormat } from './avro-format.ts'
import { jsonFormat } from './json-format.ts'

const SCHEMAS_MAX = 1000

/** The converters of Apicurio Registry 2.6. */
export const apicurioConverters = Object.entries({ AvroConverter: avroFormat, ExtJsonConverter: jsonFormat }).map(
  ([name, createFormat]): ConverterPlugin => ({
    className: `io.apicurio.registry.utils.converter.${name}`,
    config: apicurioSettings,
    original: apicurioOriginal,
    create: (properties, isKey) => new ApicurioConverter(properties, isKey ? 'key' : 'value', createFormat),
  }),
)

/** Returns a promise only for the first record of each schema. */
class ApicurioConverter implements Converter {
  readonly #config: ApicurioConfig
  readonly #part: string
  readonly #format: ApicurioFormat
  readonly #registry: ApicurioRegistry
  /** The keys of `#writers` by topic. They contain the whole schema, so they are not built for each record. */
  readonly #keys = new WeakMap<ConnectSchema, Map<string, string>>()
  readonly #writers: Lookups<string, Write>
  readonly #readers: Lookups<string, Read>

  constructor(properties: Properties, part: string, createFormat: typeof avroFormat) {
    const config = parseConfig(apicurioSettings, properties)
    this.#config = config
    this.#part = part
    this.#format = createFormat(config, part)
    this.#registry = new ApicurioRegistry(
      config,
      withPrefix(properties, 'apicurio.registry.request.headers.') as Record<string, string>,
    )
    const { client, usesLatest } = this.#registry
    const options = { clock: client.clock, failureTtlMs: client.failureTtlMs, countMax: SCHEMAS_MAX }
    this.#writers = new Lookups({
      ...options,
      ...(usesLatest && { ttlMs: config['apicurio.registry.check-period-ms'] }),
    })
    this.#readers = new Lookups(options)
  }

  fromConnectData(topic: string, schema: ConnectSchema | null, value: ConnectValue, headers: RecordHeader[] = []) {
    if (value === null || value === undefined) return null
    if (schema === null) throw new DataError(`the ${this.#part} has no schema, which Apicurio's converters need`)
    return translated(() => {
      const key = this.#keyOf(topic, schema)
      return (
        this.#writers.known(key)?.(value, headers) ??
        this.#writers.find(key, () => this.#createWriter(topic, schema)).then((write) => write(value, headers))
      )
    })
  }

  toConnectData(_topic: string, bytes: Uint8Array | null, headers: readonly RecordHeader[] = []) {
    if (bytes === null) return { schema: null, value: null }
    return translated(() => {
      const { kind, id, payload } = this.#format.split(bufferOf(bytes), headers)
      const createReader = async () => this.#format.createReader(await this.#registry.fetchSchemas({ kind, id }))
      return (
        this.#readers.known(kind + id)?.(payload) ??
        this.#readers.find(kind + id, createReader).then((read) => read(payload))
      )
    })
  }

  close(): void {
    this.#registry.client.close()
  }

  #keyOf(topic: string, schema: ConnectSchema): string {
    const keys = this.#keys.get(schema) ?? new Map<string, string>()
    if (keys.size > SCHEMAS_MAX) keys.clear()
    if (!keys.has(topic)) this.#keys.set(schema, keys.set(topic, `${topic} ${this.#format.formatSchema(schema)}`))
    return keys.get(topic)!
  }

  async #createWriter(topic: string, schema: ConnectSchema): Promise<Write> {
    const format = this.#format
    const text = format.formatSchema(schema)
    const artifact = this.#config['apicurio.registry.artifact.artifact-id'] || `${topic}-${this.#part}`
    const found = await this.#registry.findId(format.idKind, artifact, format.artifactType, text)
    const mayDiffer =
      this.#registry.usesLatest || this.#config['apicurio.registry.auto-register.if-exists'] === 'RETURN'
    return format.createWriter(mayDiffer ? await this.#registry.fetchSchemas(found) : [text], schema, found.id)
  }
}
