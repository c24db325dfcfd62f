import type { SerdeContext } from '@ottla/client'
import { Lookups } from './lookups.ts'
import { choiceFor, type PerPart } from './per-part.ts'
import type { RegistryClient } from './registry-client.ts'

/** How a subject name is derived: from the topic, from the record's name, or from both. */
export type SubjectStrategy = 'TopicName' | 'RecordName' | 'TopicRecordName'

/** Options that determine the subject of a serde's schemas. */
export interface SubjectOptions {
  /**
   * How subjects are named: `orders-value` for `TopicName`, `shop.Order` for `RecordName`, `orders-shop.Order` for
   * `TopicRecordName`. `Associated`, the default, asks the registry which subject is associated with the topic.
   */
  readonly subjects?: PerPart<SubjectStrategy | 'Associated'>
  /**
   * The fallback for `Associated` if the topic has no subject. The default is `TopicName`; `None` makes it an error.
   */
  readonly subjectsOtherwise?: SubjectStrategy | 'None'
  /** Limits `Associated` to the topics of this Kafka cluster. */
  readonly kafkaClusterId?: string
}

const TOPICS_MAX = 1000

export class SubjectNames {
  readonly #options: SubjectOptions & { readonly registry: RegistryClient }
  readonly #associated: Lookups<string, { readonly subject: string | undefined }>

  constructor(options: SubjectOptions & { readonly registry: RegistryClient }) {
    const { clock, failureTtlMs } = options.registry
    this.#options = options
    this.#associated = new Lookups({ clock, failureTtlMs, countMax: TOPICS_MAX })
  }

  async find(context: SerdeContext, recordName: string | undefined): Promise<string> {
    const strategy = await this.#strategyFor(context)
    if (typeof strategy === 'object') return strategy.subject
    if (strategy === 'TopicName') return `${context.topic}-${context.part}`
    if (!recordName) {
      throw new TypeError(`the subject is named after the record (${strategy}), and the schema has no name for it`)
    }
    return strategy === 'RecordName' ? recordName : `${context.topic}-${recordName}`
  }

  /**
   * Returns the subject to pass to the registry when fetching a schema by id. Returns `undefined` for the `RecordName`
   * and `TopicRecordName` strategies, because the record name is not known until the schema has been fetched.
   */
  async findForReading(context: SerdeContext): Promise<string | undefined> {
    const strategy = await this.#strategyFor(context)
    if (typeof strategy === 'object') return strategy.subject
    return strategy === 'TopicName' ? `${context.topic}-${context.part}` : undefined
  }

  async #strategyFor({ topic, part }: SerdeContext): Promise<SubjectStrategy | { readonly subject: string }> {
    const { registry, subjectsOtherwise = 'TopicName', kafkaClusterId } = this.#options
    const subjects = choiceFor(this.#options.subjects, part) ?? 'Associated'
    if (subjects !== 'Associated') return subjects
    const { subject } = await this.#associated.find(`${part} ${topic}`, async () => {
      const found = await registry.associatedSubjects({ topic, part, ...(kafkaClusterId && { kafkaClusterId }) })
      if (found.length > 1)
        throw new TypeError(
          `the registry associates several subjects with the ${part}s of topic ${topic}: ${found.join(', ')}`,
        )
      return { subject: found[0] }
    })
    if (subject !== undefined) return { subject }
    if (subjectsOtherwise === 'None')
      throw new TypeError(`the registry associates no subject with the ${part}s of topic ${topic}`)
    return subjectsOtherwise
  }
}
