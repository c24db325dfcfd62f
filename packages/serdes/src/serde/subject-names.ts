import type { SerdeContext } from '@ottla/client'
import { Lookups } from './lookups.ts'
import { choiceFor, type PerPart } from './per-part.ts'
import type { RegistryClient } from './registry-client.ts'

/** Kafka's topics and the records in them, as subjects are named after them. */
export type SubjectStrategy = 'TopicName' | 'RecordName' | 'TopicRecordName'

export interface SubjectOptions {
  /**
   * The subject of a schema: `orders-value` for `TopicName`, `shop.Order` for `RecordName`, `orders-shop.Order` for
   * `TopicRecordName`. `Associated`, the default, asks the registry which subject belongs to the topic.
   */
  readonly subjects?: PerPart<SubjectStrategy | 'Associated'>
  /** What `Associated` does where no subject belongs to the topic; `TopicName` by default. `None` is an error. */
  readonly subjectsOtherwise?: SubjectStrategy | 'None'
  /** Asks for the subjects that belong to the topic of this cluster, and not of any. */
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

  /** Only the schema itself tells a subject that is named after the record: there is none to ask for it with. */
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
        throw new TypeError(`several subjects belong to the ${part}s of ${topic}: ${found.join(', ')}`)
      return { subject: found[0] }
    })
    if (subject !== undefined) return { subject }
    if (subjectsOtherwise === 'None') throw new TypeError(`no subject belongs to the ${part}s of ${topic}`)
    return subjectsOtherwise
  }
}
