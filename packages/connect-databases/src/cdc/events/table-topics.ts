import { createHash } from 'node:crypto'
import type { ConnectorContext } from '@ottla/connect'
import { storeNote } from '../../sql/notes.ts'
import { type Owner, TopicOwners } from '../../sql/topic-owners.ts'
import { TOPIC_LENGTH_MAX } from './names.ts'
import { nameOfTable, type TableId } from './table-selection.ts'

const NOTE = 'topic-owners'

/** Keeps two captured tables from sharing a topic by accident, also if a restart lies between their events. */
export class TableTopics {
  readonly #context: ConnectorContext
  readonly #mergesTables: boolean
  readonly #owners = new TopicOwners(
    "Exclude one of them, or set topic.naming.strategy to io.debezium.schema.DefaultUnicodeTopicNamingStrategy (SchemaUnicodeTopicNamingStrategy for PostgreSQL) and reset the connector's offsets",
  )
  /** The suffixes of the tables that `copy.exact` has given a topic of their own. */
  readonly #suffixes = new Map<string, string>()
  /** The owners whose names their topics do not show. It is undefined unless `load` was called. */
  #stored: Map<string, Owner> | undefined

  constructor(context: ConnectorContext, strategy: string) {
    this.#context = context
    this.#mergesTables = strategy.includes('Regex')
  }

  /** Restores the owners from the connector's notes. A table that is no longer captured releases its topic. */
  async load(isCaptured: (table: TableId) => boolean): Promise<void> {
    const note = ((await this.#context.notes?.read(NOTE)) ?? {}) as Record<string, Owner>
    this.#stored = new Map(Object.entries(note).filter(([, table]) => isCaptured(table)))
    for (const [topic, table] of this.#stored) this.#owners.claim(topic, table)
  }

  /** Restores a topic that `assign` has returned. Returns another table that has it too, which release 0.5 allowed. */
  restore(topic: string, table: TableId): TableId | undefined {
    if (topic.endsWith(suffixOf(table))) this.#suffixes.set(nameOfTable(table), suffixOf(table))
    return this.#owners.tryClaim(topic, table)
  }

  /** Returns the topic for a table that is read from its start, with a suffix if its usual topic is taken. */
  assign(usual: string, table: TableId): string {
    const name = nameOfTable(table)
    if (!this.#suffixes.has(name) && this.#owners.tryClaim(usual, table)) this.#suffixes.set(name, suffixOf(table))
    return this.claim(usual, table)
  }

  /** Returns a table's topic. Throws if another table has it. */
  claim(usual: string, table: TableId): string {
    if (this.#mergesTables) return usual
    const suffix = this.#suffixes.size === 0 ? undefined : this.#suffixes.get(nameOfTable(table))
    const topic = suffix === undefined ? usual : usual.slice(0, TOPIC_LENGTH_MAX - suffix.length) + suffix
    const { schema, name } = table
    if (this.#stored && !this.#owners.has(topic) && (/[^\w-]/.test(schema + name) || topic.length === TOPIC_LENGTH_MAX))
      storeNote(this.#context, NOTE, Object.fromEntries(this.#stored.set(topic, { schema, name })))
    this.#owners.claim(topic, table)
    return topic
  }
}

function suffixOf({ schema, name }: TableId): string {
  return `_${createHash('sha256').update(`${schema}\0${name}`).digest('hex').slice(0, 8)}`
}
