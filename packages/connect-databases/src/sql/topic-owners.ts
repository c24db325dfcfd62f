import { ConfigError } from '@ottla/connect'
import { qualifiedName, type TableName } from './database.ts'

export type Owner = { readonly schema: string; readonly name: string }

export function toTopicPart(name: string): string {
  return name.replace(/[^\w.-]/g, '_')
}

/** Rejects two tables that share a topic only because topic names have few characters. Their keys would collide. */
export class TopicOwners {
  readonly #owners = new Map<string, Owner>()
  readonly #advice: string

  constructor(advice: string) {
    this.#advice = advice
  }

  has(topic: string): boolean {
    return this.#owners.has(topic)
  }

  /** Claims a topic, or returns the table that has it by accident. */
  tryClaim(topic: string, { schema = '', name }: TableName): Owner | undefined {
    const owner = this.#owners.get(topic)
    if (owner === undefined) return void this.#owners.set(topic, { schema, name })
    // Some naming rules leave out the schema on purpose.
    const isShared =
      owner.name === name && (owner.schema === schema || toTopicPart(owner.schema) !== toTopicPart(schema))
    return isShared ? undefined : owner
  }

  claim(topic: string, table: TableName): void {
    const owner = this.tryClaim(topic, table)
    if (owner !== undefined)
      throw new ConfigError(
        `${qualifiedName(owner)} and ${qualifiedName(table)} would share the topic ${topic}. ${this.#advice}`,
      )
  }
}
