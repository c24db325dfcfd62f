import type { Client } from '@ottla/client'
import { findStateNamed } from '@ottla/client/service-topics'
import { bufferOf } from '@ottla/platform'
import type { LinkedTopic } from './stored-links.ts'

const HISTORY_TOPIC = /"schema\.history\.internal\.kafka\.topic":"([^"]{1,249})"/

/** Finds the schema histories of MySQL connectors. They have no default name, so only a connector's settings show them. */
export class SchemaHistories {
  /** The history topic of each connector, as far as each of Connect's config topics has been read. */
  readonly #configs = new Map<string, { offset: number; readonly histories: Map<string, string> }>()

  async follow(source: Client, topics: readonly LinkedTopic[]): Promise<void> {
    for (const { id, name: topic } of topics.filter(({ name }) => findStateNamed(name)?.part === 'connectors')) {
      const known = this.#configs.get(id) ?? { offset: 0, histories: new Map() }
      this.#configs.set(id, known)
      const range = { topic, partition: 0, from: known.offset || 'earliest', until: 'end' } as const
      for await (const { key, value, offset } of source.read(range)) {
        known.offset = offset + 1
        const connector = key && /^connector-(.+)/.exec(bufferOf(key).toString())?.[1]
        if (!connector) continue
        const history = value && HISTORY_TOPIC.exec(bufferOf(value).toString())?.[1]
        if (history) known.histories.set(connector, history)
        else known.histories.delete(connector)
      }
    }
  }

  listNotes(linked: readonly LinkedTopic[]): string[] {
    const names = new Set(linked.map(({ name }) => name))
    return linked
      .flatMap(({ id }) => [...(this.#configs.get(id)?.histories ?? [])])
      .map(([connector, topic]) =>
        names.has(topic)
          ? `stop the connector ${connector} before the move, and point its schema.history.internal.kafka.bootstrap.servers to this cluster before you resume it`
          : `the schema history of the connector ${connector} stays behind in ${topic}. Add that topic to the link`,
      )
  }
}
