import type { ConnectSchema, SinkContext, SinkRecord } from '@ottla/connect'
import { bufferOf } from '@ottla/platform'
import type { StringMap } from '../format/metadata.ts'

/** The table property with this prefix and a topic's name describes the schema of the topic's first key. */
const PREFIX = 'ottla.key-schema.'
/** Binary longs and UUIDs can start like a registry's header. */
const AMBIGUOUS_LENGTHS = [8, 16]

/** Reports a change of the key's schema after which a table may no longer find its earlier rows. */
export class KeySchemas {
  /** The table properties to commit. */
  readonly properties: Record<string, string> = {}
  readonly #context: SinkContext
  readonly #stored: StringMap
  readonly #last = new Map<string, ConnectSchema | number>()
  readonly #reported = new Set<string>()

  constructor(context: SinkContext, stored: StringMap) {
    this.#context = context
    this.#stored = stored
  }

  /** `isRespelled` says whether the table converts structured keys to their earlier form. */
  observe(record: SinkRecord, isRespelled: boolean): void {
    const { keySchema, originalTopic: topic } = record
    if (keySchema?.fields && isRespelled) return
    const schema = keySchema?.fields ? keySchema : this.#findSchemaId(record)
    if (schema === undefined || schema === this.#last.get(topic) || this.#reported.has(topic)) return
    this.#last.set(topic, schema)
    const current = typeof schema === 'number' ? `schema ID ${schema}` : describeFields(schema)
    const first = this.#findFirst(topic) ?? current
    this.properties[PREFIX + topic] = first
    if (first === current) return
    this.#reported.add(topic)
    const remedy =
      typeof schema === 'number'
        ? "the key.converter of the keys' format"
        : "a transform that keeps the key's fields and types the same, or with one topic and no routing"
    this.#context.reportGap?.(
      `the keys of ${topic} have changed from ${first} to ${current}, so updates and deletes may miss their rows. Rebuild the table with ${remedy}`,
      { isCertain: false },
    )
  }

  #findFirst(topic: string): string | undefined {
    return this.properties[PREFIX + topic] ?? this.#stored[PREFIX + topic]
  }

  /** Returns the ID in a registry's header that the converter has left in the key. */
  #findSchemaId({ key, consumed, originalTopic }: SinkRecord): number | undefined {
    const raw = consumed?.key
    if (!raw || raw.length <= 5 || raw[0] !== 0 || raw[1] !== 0) return undefined
    const isRaw = key instanceof Uint8Array ? key.length === raw.length : typeof key === 'string' && key[0] === '\0'
    const isLikely = consumed?.value?.[0] === 0 && !AMBIGUOUS_LENGTHS.includes(raw.length)
    if (!isRaw || !(isLikely || this.#findFirst(originalTopic))) return undefined
    return bufferOf(raw).readInt32BE(1) || undefined
  }
}

/** The order of the fields and the width of an integer do not affect a stored key. */
function describeFields({ fields = [] }: ConnectSchema): string {
  const described = fields.map(({ name, schema }) => {
    const scale = schema.parameters?.scale
    return `${name} ${scale === undefined ? schema.type.replace(/^int\d+/, 'integer') : `decimal(${scale})`}`
  })
  return `(${described.sort().join(', ')})`
}
