import type { TopicConfig } from '@ottla/broker-config'
import type { TopicImage } from '@ottla/metadata'
import type { Uuid } from '@ottla/protocol'
import { topicConfigIn } from '../replica/log-config.ts'
import type { TopicSchemas } from '../schemas/topic-schemas.ts'
import { type AclOperation, CLUSTER_NAME } from '../security/authorizer.ts'
import type { Rights } from '../security/rights.ts'
import type { AuthorizedReplicas, AuthorizedTopic } from './authorized.ts'
import type { BrokerServices } from './broker-services.ts'

/** Topics, as far as the caller has a right to them. */
export class TopicAccess {
  readonly #broker: BrokerServices
  readonly #rights: Rights

  constructor(broker: BrokerServices, rights: Rights) {
    this.#broker = broker
    this.#rights = rights
  }

  get replicas(): AuthorizedReplicas {
    return this.#broker.replicas
  }

  /** The topics whose records have to carry schemas, by the names that `named` and `withId` give. */
  get withSchemas(): ReadonlyMap<string, TopicSchemas> {
    return this.#broker.schemaTopics.of(this.#broker.metadata.image, this.#broker.config)
  }

  /** A caller without the right does not learn whether the topic exists. */
  named(operation: AclOperation, name: string): AuthorizedTopic | TopicRefusal | 'UNKNOWN_TOPIC_OR_PARTITION' {
    if (!this.#rights.may(operation, 'TOPIC', name)) return 'TOPIC_AUTHORIZATION_FAILED'
    const topic = this.#broker.metadata.image.topicsByName.get(name)
    return topic === undefined ? 'UNKNOWN_TOPIC_OR_PARTITION' : authorized(topic)
  }

  /** Every caller learns that an id is unknown: ids cannot be guessed. */
  withId(operation: AclOperation, id: Uuid): AuthorizedTopic | TopicRefusal | 'UNKNOWN_TOPIC_ID' {
    const topic = this.#broker.metadata.image.topicsById.get(id)
    if (topic === undefined) return 'UNKNOWN_TOPIC_ID'
    return this.#rights.may(operation, 'TOPIC', topic.name) ? authorized(topic) : 'TOPIC_AUTHORIZATION_FAILED'
  }

  /** All topics that the caller has the right to. */
  all(operation: AclOperation): AuthorizedTopic[] {
    const topics = [...this.#broker.metadata.image.topicsByName.values()]
    return topics.filter(({ name }) => this.#rights.sees(operation, 'TOPIC', name)).map(authorized)
  }

  /**
   * The error for a caller that has no right to create, delete or enlarge a topic. CREATE and DELETE on the cluster hold for
   * every topic. An unknown id is not refused: the controller answers for it.
   */
  refusalOf(change: 'CREATE' | 'DELETE' | 'ALTER', topic: string | { readonly id: Uuid }): TopicRefusal | undefined {
    const name = typeof topic === 'string' ? topic : this.#broker.metadata.image.topicsById.get(topic.id)?.name
    if (name === undefined) return undefined
    const mayWithAll = change !== 'ALTER' && this.#rights.sees(change, 'CLUSTER', CLUSTER_NAME)
    return mayWithAll || this.#rights.may(change, 'TOPIC', name) ? undefined : 'TOPIC_AUTHORIZATION_FAILED'
  }

  /** The topic in the newest metadata; `undefined` once it is deleted. */
  latest({ id }: AuthorizedTopic): AuthorizedTopic | undefined {
    const topic = this.#broker.metadata.image.topicsById.get(id)
    return topic && authorized(topic)
  }

  configOf({ name }: AuthorizedTopic): TopicConfig {
    return topicConfigIn(this.#broker.metadata.image, this.#broker.config, name)
  }
}

type TopicRefusal = 'TOPIC_AUTHORIZATION_FAILED'

function authorized(topic: TopicImage): AuthorizedTopic {
  return topic as AuthorizedTopic
}
