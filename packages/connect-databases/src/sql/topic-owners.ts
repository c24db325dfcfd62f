import { ConfigError } from '@ottla/connect'
import { qualifiedName, type TableName } from './database.ts'

export function toTopicPart(name: string): string {
  return name.replace(/[^\w.-]/g, '_')
}

/** Rejects two tables that share a topic only because topic names have few characters. Their keys would collide. */
export class TopicOwners {
  readonly #owners = new Map<string, TableName>()
  readonly #advice: string

  constructor(advice: string) {
    this.#advice = advice
  }

  claim(topic: string, { schema = '', name }: TableName): void {
    const owner = this.#owners.get(topic)
    if (owner === undefined) return void this.#owners.set(topic, { schema, name })
    // Some naming rules leave out the schema on purpose.
    if (owner.name === name && (owner.schema === schema || toTopicPart(owner.schema!) !== toTopicPart(schema))) return
    throw new ConfigError(
      `${qualifiedName(owner)} and ${qualifiedName({ schema, name })} would share the topic ${topic}. ${this.#advice}`,
    )
  }
}
