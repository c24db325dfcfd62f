import type { TopicImage } from '@ottla/metadata'
import { KafkaError, type Uuid } from '@ottla/protocol'
import type { PartitionId } from '../replica/replicas.ts'
import type { AclOperation } from '../security/authorizer.ts'
import type { Rights } from '../security/rights.ts'
import type { Acknowledgement } from '../share/acknowledgements.ts'
import { Queues } from '../share/queues.ts'
import { outcomeOf } from '../share/share-group-admin.ts'
import type { SharePartition } from '../share/share-partition.ts'
import type { ShareSession } from '../share/share-sessions.ts'
import type { Authorized } from './authorized.ts'
import type { BrokerServices } from './broker-services.ts'

type AuthorizedPartition = PartitionId & { readonly topicId: Authorized<Uuid> }

/** The share group service, restricted to topics that the caller is authorized for. */
export interface AuthorizedQueues
  extends Pick<Queues, 'sessions' | 'configOf' | 'openSession' | 'closeSession' | 'fetch'> {
  partitionOf(session: ShareSession, id: AuthorizedPartition): SharePartition
  acknowledge(
    session: ShareSession,
    id: AuthorizedPartition,
    acknowledgements: readonly Acknowledgement[],
  ): ReturnType<Queues['acknowledge']>
  readonly admin: Queues['admin']
}

/** Authorizes access to share groups. Handlers get it with `access.part(ShareAccess)`. */
export class ShareAccess {
  readonly #broker: BrokerServices
  readonly #rights: Rights

  constructor(broker: BrokerServices, rights: Rights) {
    this.#broker = broker
    this.#rights = rights
  }

  /** Returns the share group service, or throws GROUP_AUTHORIZATION_FAILED. */
  forGroup(operation: AclOperation, groupId: string): AuthorizedQueues {
    this.#rights.require(operation, 'GROUP', groupId)
    return Queues.of(this.#broker.shares)
  }

  /** Looks up a topic id without authorization, because Kafka's response includes the id even for a denied topic. */
  idOf(name: string): TopicImage['id'] | undefined {
    return this.#broker.metadata.image.topicsByName.get(name)?.id
  }

  /**
   * Deletes the share state of the given groups, skipping non-share groups and groups that the caller may not delete.
   * Returns the errors by group id.
   */
  async deleteStates(groupIds: readonly string[]): Promise<Map<string, KafkaError>> {
    const failures = new Map<string, KafkaError>()
    for (const groupId of groupIds) {
      const hasState = this.#broker.groups.runtimeIfLed(groupId)?.peek(({ share }) => share.states.hasState(groupId))
      if (hasState !== true || !this.#rights.sees('DELETE', 'GROUP', groupId)) continue
      const outcome = await outcomeOf(Queues.of(this.#broker.shares).admin.deleteOffsets(groupId, 'all'))
      const failure = outcome instanceof KafkaError ? outcome : [...outcome.values()].find((error) => error)
      if (failure !== undefined) failures.set(groupId, failure)
    }
    return failures
  }
}
