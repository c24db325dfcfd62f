import type { ErrorName } from '@ottla/protocol'
import type { AuthorizedTopic, WithAuthorizedIds } from '../../access/authorized.ts'
import type { SessionPartition } from '../../replica/fetch-session.ts'
import type { AskedPartition, FetchResult, SkippedPartitions } from '../../replica/replicas.ts'

/** The state of one partition while a fetch is being handled. */
export interface RequestedPartition {
  readonly session: SessionPartition
  readonly topic: AuthorizedTopic | undefined
  /** An error that was determined without reading the replica. */
  readonly earlyError: ErrorName | undefined
  readonly toReplica: WithAuthorizedIds<AskedPartition> | undefined
  result: FetchResult | undefined
}

/** The partitions that one fetch visits: those that were ready at its start, and those that have woken since. */
export class FetchedPartitions {
  /** In read order. */
  readonly all: RequestedPartition[]
  /** Those that have no early error. */
  readable: RequestedPartition[] = []
  readonly skipped: { -readonly [Key in keyof SkippedPartitions]: SkippedPartitions[Key] } = {
    hasWoken: false,
    include: () => this.listAsked(),
    onWake: undefined,
  }
  readonly #resolve: (partition: SessionPartition) => RequestedPartition
  readonly #woken: RequestedPartition[] = []

  constructor(ready: readonly SessionPartition[], resolve: (partition: SessionPartition) => RequestedPartition) {
    this.#resolve = resolve
    this.all = ready.map(resolve)
  }

  onWake(partition: SessionPartition): void {
    const requested = this.#resolve(partition)
    this.#woken.push(requested)
    this.skipped.hasWoken = true
    if (requested.toReplica !== undefined) this.skipped.onWake?.(requested.toReplica)
  }

  /** Takes in the partitions that have woken, and returns what the replicas must read. */
  listAsked(): WithAuthorizedIds<AskedPartition>[] {
    if (this.skipped.hasWoken) {
      for (const requested of this.#woken.splice(0)) this.all.push(requested)
      this.all.sort((one, other) => one.session.order - other.session.order)
      this.skipped.hasWoken = false
    }
    this.readable = this.all.filter(({ earlyError }) => earlyError === undefined)
    return this.readable.map(({ toReplica }) => toReplica!)
  }
}
