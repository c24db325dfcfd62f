import type { Client, TopicMetadata } from '@ottla/client'
import { isUnknownTopic } from '@ottla/operations'
import { KafkaError } from '@ottla/protocol'
import { printNotice } from '../output/status-line.ts'
import { warnOfServiceTopic } from '../prompts/service-topic-warning.ts'

/**
 * The topic to produce to. If it does not exist, the broker creates it when its settings allow. The creation is
 * reported, because the name may be a typo.
 */
export class WrittenTopic {
  readonly #client: Client
  readonly #name: string
  #id: string | undefined

  constructor(client: Client, name: string) {
    this.#client = client
    this.#name = name
  }

  /** Returns the topic's metadata, fetching it if it is not cached. */
  async metadata(): Promise<TopicMetadata> {
    if (this.#id === undefined) await warnOfServiceTopic(this.#name)
    const known = await this.#existing()
    const topic = known ?? (await this.#made())
    this.#id = topic.id
    return topic
  }

  async #existing(): Promise<TopicMetadata | undefined> {
    try {
      return await this.#client.topic(this.#name)
    } catch (error) {
      if (isUnknownTopic(error)) return undefined
      throw error
    }
  }

  async #made(): Promise<TopicMetadata> {
    const name = this.#name
    const make = () => this.#client.topic(name, { allowAutoTopicCreation: true })
    const topic = await this.#client.retrying(make).catch((cause: unknown) => {
      if (!isUnknownTopic(cause)) throw cause
      const text = `there is no topic ${name}, and the broker does not create topics automatically; use ottla topics create ${name}`
      throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', text, { cause })
    })
    const count = topic.partitions.length
    if (this.#id === undefined || this.#id !== topic.id) {
      const partitions = count === 1 ? 'one partition' : `${count} partitions`
      printNotice(`there was no topic ${name}: it was created with ${partitions}`)
    }
    return topic
  }
}
