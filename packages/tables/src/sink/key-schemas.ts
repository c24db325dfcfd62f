import type { ConnectSchema, SinkContext, SinkRecord } from '@ottla/connect'
import type { StringMap } from '../format/metadata.ts'

/** The table property with this prefix and a topic's name describes the schema of the topic's first key. */
const PREFIX = 'ottla.key-schema.'

/** Reports a change of the key's schema after which a table may no longer find its earlier rows. */
export class KeySchemas {
  /** The table properties to commit. */
  readonly properties: Record<string, string> = {}
  readonly #context: SinkContext
  readonly #stored: StringMap
  readonly #last = new Map<string, ConnectSchema>()
  readonly #reported = new Set<string>()

  constructor(context: SinkContext, stored: StringMap) {
    this.#context = context
    this.#stored = stored
  }

  /** `isRespelled` says whether the table converts structured keys to their earlier form. */
  observe({ keySchema: schema, originalTopic: topic }: SinkRecord, isRespelled: boolean): void {
    if (!schema?.fields || isRespelled || schema === this.#last.get(topic) || this.#reported.has(topic)) return
    this.#last.set(topic, schema)
    const current = describeFields(schema)
    const first = this.#findFirst(topic) ?? current
    this.properties[PREFIX + topic] = first
    if (first === current) return
    this.#reported.add(topic)
    this.#context.reportGap?.({
      code: 'CHANGE_MAYBE_NOT_APPLIED',
      subject: topic,
      at: current,
      detail: `the keys of ${topic} have changed from ${first} to ${current}, so updates and deletes may miss their rows`,
      remedy:
        "Rebuild the table with a transform that keeps the key's fields and types the same, or with one topic and no routing",
    })
  }

  #findFirst(topic: string): string | undefined {
    return this.properties[PREFIX + topic] ?? this.#stored[PREFIX + topic]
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
