import type { QuotaCaller } from '@ottla/metadata/quota'
import { KafkaError } from '@ottla/protocol'
import type { PartitionId } from '../replica/replicas.ts'

export const OPEN_EPOCH = 0
export const CLOSE_EPOCH = -1
const EPOCH_MAX = 2 ** 31 - 1
/**
 * The most partitions that all share sessions together may hold. The count includes partitions that do not exist,
 * because sessions keep those too.
 */
const PARTITIONS_MAX = 1_000_000

/** A broker's state for one share group member between requests. It ends with the connection that opened it. */
export interface ShareSession {
  readonly groupId: string
  readonly memberId: string
  readonly connectionId: number
  readonly partitions: Map<string, PartitionId>
  /** The epoch that the next request must have. */
  epoch: number
  isClosed: boolean
  /** Orders the sessions of a broker by when they last got records. */
  servedTurn: number
  /** The client that sent the latest request. */
  caller?: QuotaCaller
}

export function partitionKey({ topicId, partition }: PartitionId): string {
  return `${topicId}:${partition}`
}

/** The share sessions of a broker. Methods throw a `KafkaError` to reject a request. */
export class ShareSessions {
  readonly #countMax: number
  readonly #byGroup = new Map<string, Map<string, ShareSession>>()
  readonly #byConnection = new Map<number, Set<ShareSession>>()
  #count = 0
  #partitionCount = 0

  constructor(countMax: number) {
    this.#countMax = countMax
  }

  get count(): number {
    return this.#count
  }

  get partitionCount(): number {
    return this.#partitionCount
  }

  hasGroup(groupId: string): boolean {
    return this.#byGroup.has(groupId)
  }

  ofConnection(connectionId: number): ShareSession[] {
    return [...(this.#byConnection.get(connectionId) ?? [])]
  }

  /** Opens a session, replacing the member's existing one. */
  open(groupId: string, memberId: string, connectionId: number): ShareSession {
    const before = this.#byGroup.get(groupId)?.get(memberId)
    if (before !== undefined) this.close(before)
    if (this.#count >= this.#countMax) {
      const detail = `The broker has ${this.#countMax} share sessions, as many as group.share.max.share.sessions allows.`
      throw new KafkaError('SHARE_SESSION_LIMIT_REACHED', detail)
    }
    const session = { groupId, memberId, connectionId, partitions: new Map(), epoch: 1, isClosed: false, servedTurn: 0 }
    this.#byGroup.set(groupId, (this.#byGroup.get(groupId) ?? new Map()).set(memberId, session))
    this.#byConnection.set(connectionId, (this.#byConnection.get(connectionId) ?? new Set()).add(session))
    this.#count += 1
    return session
  }

  /** Returns the session for a follow-up request, after validating and advancing its epoch. */
  next(groupId: string, memberId: string, epoch: number): ShareSession {
    if (epoch === OPEN_EPOCH) throw new KafkaError('INVALID_SHARE_SESSION_EPOCH')
    const session = this.#byGroup.get(groupId)?.get(memberId)
    if (session === undefined) throw new KafkaError('SHARE_SESSION_NOT_FOUND')
    if (epoch === CLOSE_EPOCH) return session
    if (epoch !== session.epoch) throw new KafkaError('INVALID_SHARE_SESSION_EPOCH')
    session.epoch = epoch === EPOCH_MAX ? 1 : epoch + 1
    return session
  }

  update({ partitions }: ShareSession, added: readonly PartitionId[], forgotten: readonly PartitionId[]): void {
    if (this.#partitionCount + added.length > PARTITIONS_MAX) {
      throw new KafkaError(
        'SHARE_SESSION_LIMIT_REACHED',
        `Share sessions may hold at most ${PARTITIONS_MAX} partitions in total.`,
      )
    }
    this.#partitionCount -= partitions.size
    for (const { topicId, partition } of added)
      partitions.set(partitionKey({ topicId, partition }), { topicId, partition })
    for (const id of forgotten) partitions.delete(partitionKey(id))
    this.#partitionCount += partitions.size
  }

  close(session: ShareSession): void {
    if (session.isClosed) return
    const { groupId, memberId, connectionId } = session
    session.isClosed = true
    this.#count -= 1
    this.#partitionCount -= session.partitions.size
    const ofGroup = this.#byGroup.get(groupId)!
    if (ofGroup.delete(memberId) && ofGroup.size === 0) this.#byGroup.delete(groupId)
    const ofConnection = this.#byConnection.get(connectionId)!
    if (ofConnection.delete(session) && ofConnection.size === 0) this.#byConnection.delete(connectionId)
  }
}
