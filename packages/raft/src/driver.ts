import { AssertionError, assert, type Clock, type Logger, type Random, type Timer } from '@ottla/platform'
import { type ApiSpec, type ErrorName, KafkaError, type MessageInput } from '@ottla/protocol'
import { CommittedFeed } from './committed-feed.ts'
import type { Election } from './core/election.ts'
import type { RaftEvent } from './core/input.ts'
import type { Request, Response } from './core/messages.ts'
import type { NodeOptions, RaftNode, RoleName } from './core/node.ts'
import type { LogEnd } from './core/records.ts'
import { Leader } from './core/roles/leader.ts'
import { startNode } from './core/start.ts'
import { checkSnapshot, leadsIn, step } from './core/step.ts'
import type { Voter } from './core/voters.ts'
import { EffectPerformer } from './effect-performer.ts'
import { type FoundLog, findLog } from './found-log.ts'
import type { LogStore } from './log-store.ts'
import type { AppendEnd, QuorumAppend, QuorumListener } from './quorum-listener.ts'
import { decodeQuorumState, QuorumStateError } from './quorum-state.ts'
import type { QuorumStore } from './quorum-store.ts'
import { recordsIn } from './record-bytes.ts'
import type { QuorumTransport } from './transport.ts'
import type { Wire, WireContext } from './wire/wire.ts'
import { wireFor } from './wire/wires.ts'

export interface QuorumDriverOptions extends NodeOptions {
  readonly clusterId: string
  /** The voters from `controller.quorum.voters`, which apply until the log contains a voter set. */
  readonly staticVoters: readonly Voter[]
  readonly log: LogStore
  readonly quorumState: QuorumStore
  readonly transport: QuorumTransport
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /**
   * Called with the error when this node cannot write its log or election state, and with `undefined` when it recovers.
   */
  readonly onStorageFailure?: ((error: unknown) => void) | undefined
}

/** A point-in-time view of a Raft node's state. */
export interface QuorumNodeState {
  readonly role: RoleName
  readonly epoch: number
  /** The leader's node ID, or -1 if it is unknown. */
  readonly leaderId: number
  /** The node that this node voted for in this epoch, or -1. */
  readonly votedId: number
  readonly committedOffset: number
  /**
   * Whether this node has stored all records below the last high watermark that it received from the current leader.
   */
  readonly isCaughtUp: boolean
  readonly endOffset: number
  readonly endEpoch: number
  readonly voterCount: number
  /** The number of observers known to the leader. It is 0 on other nodes. */
  readonly observerCount: number
}

interface WaitingRequest {
  answer(response: Response, records: readonly Uint8Array[]): void
  reject(error: ErrorName): void
}

const USING_OLDER_SNAPSHOT = 'a snapshot of the metadata is damaged; recovering from an older snapshot and the log'
const ASKS_FOR_SNAPSHOT = 'a snapshot of the metadata is damaged; fetching another from the quorum leader'

/**
 * The node rejects incoming requests while more than this many effects (actions that the Raft core has requested) are
 * waiting for a stalled disk.
 */
const WAITING_EFFECTS_MAX = 10_000

/**
 * Runs a Raft node: passes network, disk and timer events to the Raft state machine, which does no I/O itself, and
 * performs the actions (effects) that it returns. The application appends through the driver while this node is the
 * leader, and receives all committed records through a `QuorumListener`.
 */
export class QuorumDriver {
  readonly #options: QuorumDriverOptions
  readonly #node: RaftNode
  /** The newest snapshot found at startup. */
  readonly #newestSnapshot: LogEnd | undefined
  /** The corrupt snapshots that were skipped at startup. */
  readonly damagedSnapshots: readonly LogEnd[]
  readonly #replies = new Map<number, WaitingRequest>()
  #requestCount = 0
  #feed!: CommittedFeed
  #performer!: EffectPerformer
  #timer: Timer | undefined
  #isStarted = false
  #closed: KafkaError | undefined
  #onStep: (() => void) | undefined

  /** Loads the node's state from disk. The node sends nothing until `start` is called. */
  static async open(options: QuorumDriverOptions): Promise<QuorumDriver> {
    const { log, clock, staticVoters } = options
    const election = await loadElection(options)
    // A previous process may have left unsynced records, and this node is about to report them as durable.
    await log.flush()
    const found = await findLog(log)
    const { newestSnapshot } = found.log
    const damageMessage = found.log.needsSnapshot ? ASKS_FOR_SNAPSHOT : USING_OLDER_SNAPSHOT
    for (const { id, error } of found.damaged) options.logger.error({ ...id, error }, damageMessage)
    const committedOffset = newestSnapshot?.offset ?? 0
    const node = startNode(options, { ...found, election, staticVoters, committedOffset }, clock.monotonicMs())
    return new QuorumDriver(options, node, found)
  }

  private constructor(options: QuorumDriverOptions, node: RaftNode, { log, damaged }: FoundLog) {
    this.#options = options
    this.#node = node
    this.#newestSnapshot = log.newestSnapshot
    this.damagedSnapshots = damaged.map(({ id }) => id)
  }

  /**
   * Joins the quorum and starts delivering events to the listener, in order. The listener already has all records below
   * `heardOffset`. If the newest snapshot ends after that offset, the listener receives the snapshot first.
   */
  start(listener: QuorumListener, heardOffset = 0): void {
    const { log, quorumState, transport, clock, logger, config, canVote } = this.#options
    this.#feed = new CommittedFeed(log, listener, heardOffset, (error) => this.#fail(error))
    this.#performer = new EffectPerformer({
      log,
      quorumState,
      transport,
      clock,
      logger,
      place: () => this.#wireContext,
      requestTimeoutMs: config.requestTimeoutMs,
      isDurable: canVote,
      voterIds: () => this.#node.voters.map(({ id }) => id),
      feed: this.#feed,
      take: (raftEvent) => this.#take(raftEvent),
      reply: (id, response, records) => this.#reply(id, response, records),
      fail: (error) => this.#fail(error),
      onStorageFailure: this.#options.onStorageFailure,
    })
    this.#isStarted = true
    if (this.#newestSnapshot !== undefined) this.#feed.push({ kind: 'snapshot', snapshot: this.#newestSnapshot })
    this.#reportStoredLeader()
    this.#take({ kind: 'tick' })
  }

  /**
   * Reports the leader stored in `quorum-state` to the listener. If that node is still the leader, no leader change
   * occurs, so the listener would otherwise never learn of it.
   */
  #reportStoredLeader(): void {
    const { election, leaderEndpoints: endpoints, hasLeader, self } = this.#node
    const { leaderId: id, epoch } = election
    if (hasLeader && id !== self.id) this.#feed.push({ kind: 'leader', leader: { id, epoch, endpoints } })
  }

  /** The current state, for metrics. */
  get state(): QuorumNodeState {
    const { role, election, log, committedOffset, voters, leadersHighWatermark } = this.#node
    const highWatermark = role instanceof Leader ? role.highWatermark : leadersHighWatermark
    return {
      role: role.name,
      epoch: election.epoch,
      leaderId: election.leaderId,
      votedId: election.vote?.id ?? -1,
      committedOffset,
      isCaughtUp: highWatermark !== -1 && committedOffset >= highWatermark,
      endOffset: log.endOffset,
      endEpoch: log.lastEpoch,
      voterCount: voters.length,
      observerCount: role instanceof Leader ? role.observerCountAt(this.#options.clock.monotonicMs()) : 0,
    }
  }

  /** Returns a one-line summary for debugging. */
  describe(): string {
    const { role, election, log, committedOffset } = this.#node
    const { epoch, leaderId } = election
    return `${role.name} in epoch ${epoch}, leader ${leaderId}, log end ${log.endOffset}, synced ${log.syncedOffset}, committed ${committedOffset}`
  }

  /** The current voter set, as known to this node. */
  get voters(): readonly Voter[] {
    return this.#node.voters
  }

  /** Whether this node is the sole voter and can commit by itself. */
  get isOnlyVoter(): boolean {
    return this.#node.isOnlyVoter
  }

  /** The current `kraft.version`. From level 1, the voter set is stored in the log. */
  get kraftVersion(): number {
    return this.#node.history.kraftVersion
  }

  /** The base offset for the next append. Read it, build the batches and append them in the same event loop turn. */
  get nextOffset(): number {
    return this.#node.log.endOffset
  }

  /**
   * Appends complete batches if this node is the leader of `epoch`. An empty append resolves when all earlier records
   * are committed. Failures are returned as values; the promise rejects only on a bug.
   */
  append({ epoch, baseOffset, batches }: QuorumAppend): Promise<AppendEnd> {
    const error = this.#closed ?? (leadsIn(this.#node, epoch) ? undefined : notLeading(epoch))
    if (error !== undefined) return Promise.resolve({ kind: 'refused', error })
    const records = recordsIn(batches, { isTrusted: true })
    if (records !== undefined) {
      assert(baseOffset === this.nextOffset, `raft: append at ${baseOffset}, not ${this.nextOffset}`)
      this.#take({ kind: 'append', epoch, records })
    }
    return this.#feed.whenCommitted(records?.endOffset ?? this.nextOffset)
  }

  /** Handles a Raft request from another node, or a quorum admin request from a client. */
  answer<RequestMessage, ResponseMessage>(
    api: ApiSpec<RequestMessage, ResponseMessage>,
    message: RequestMessage,
  ): Promise<MessageInput<ResponseMessage>> {
    const wire = wireFor(api) as Wire<Request, Response, RequestMessage, ResponseMessage>
    const rejection = this.#rejection(message as { readonly clusterId?: string | null })
    const request = rejection === undefined ? wire.decodeRequest(message, this.#wireContext) : undefined
    if (request === undefined) return Promise.resolve(wire.reject(rejection ?? 'INVALID_REQUEST'))
    return new Promise((resolve) => {
      this.#ask(request, {
        answer: (response, records) => resolve(wire.encodeResponse(response, this.#wireContext, records)),
        reject: (error) => resolve(wire.reject(error)),
      })
    })
  }

  /**
   * Checks that the snapshot covers only committed records, calls `write`, and then offers the snapshot to followers.
   */
  async writeSnapshot(snapshot: LogEnd, write: () => Promise<void>): Promise<void> {
    checkSnapshot(this.#node, snapshot)
    await write()
    this.#take({ kind: 'snapshot-written', snapshot })
  }

  /** Calls `trim` to delete the log before the snapshot's end offset, and then advances the log start offset. */
  async trimLog(snapshot: LogEnd, trim: () => Promise<void>): Promise<void> {
    await trim()
    this.#take({ kind: 'log-trimmed', snapshot })
  }

  /**
   * Upgrades `kraft.version`. From level 1, the voter set is stored in the log and can change at runtime. Resolves when
   * the upgrade is committed, and rejects with a `KafkaError` if it is not possible.
   */
  async upgrade(kraftVersion: number, options: { readonly isDryRun?: boolean } = {}): Promise<void> {
    const request = { kind: 'upgrade', kraftVersion, isDryRun: options.isDryRun === true } as const
    const response = await new Promise<Response>((answer, reject) => {
      this.#ask(request, { answer, reject: (error) => reject(new KafkaError(error)) })
    })
    if (response.error !== 'NONE')
      throw new KafkaError(response.error, 'detail' in response ? response.detail : undefined)
    const end = await this.#feed.whenCommitted(this.nextOffset)
    if (end.kind !== 'committed') throw end.error
  }

  /** Resigns if this node is the leader of `epoch`. */
  resign(epoch: number): void {
    this.#take({ kind: 'resign', epoch })
  }

  /** Resigns if this node is the leader, waits up to `timeoutMs` for a new epoch, and then leaves the quorum. */
  async stop(timeoutMs: number): Promise<void> {
    this.#take({ kind: 'stop' })
    let timer: Timer | undefined
    await new Promise<void>((resolve) => {
      timer = this.#options.clock.setTimer(timeoutMs, resolve, { holdsProcess: true })
      this.#onStep = () => {
        const { isOnlyVoter, isVoter, election, self } = this.#node
        if (this.#closed !== undefined || isOnlyVoter || !isVoter || election.leaderId !== self.id) resolve()
      }
      this.#onStep()
    })
    timer?.cancel()
    this.#close(new KafkaError('BROKER_NOT_AVAILABLE', 'this node has stopped'))
  }

  get #wireContext(): WireContext {
    const { clusterId, listenerName, clock } = this.#options
    return { clusterId, listenerName, wallOffsetMs: clock.now() - clock.monotonicMs() }
  }

  #ask(request: Request, waiting: WaitingRequest): void {
    this.#requestCount += 1
    this.#replies.set(this.#requestCount, waiting)
    this.#take({ kind: 'request', id: this.#requestCount, request })
  }

  #rejection({ clusterId }: { readonly clusterId?: string | null }): ErrorName | undefined {
    if (!this.#isStarted || this.#performer.waitingCount > WAITING_EFFECTS_MAX) return 'BROKER_NOT_AVAILABLE'
    if (this.#closed !== undefined) return this.#closed.errorName
    // The cluster ID is optional in requests.
    return clusterId == null || clusterId === this.#options.clusterId ? undefined : 'INCONSISTENT_CLUSTER_ID'
  }

  #take(raftEvent: RaftEvent): void {
    if (!this.#isStarted || this.#closed !== undefined) return
    this.#performer.perform(step(this.#node, { nowMs: this.#options.clock.monotonicMs(), ...raftEvent }))
    this.#wake()
    this.#onStep?.()
  }

  #wake(): void {
    const { clock } = this.#options
    const { wakeMs } = this.#node
    this.#timer?.cancel()
    this.#timer = undefined
    if (wakeMs === Number.POSITIVE_INFINITY || this.#closed !== undefined) return
    this.#timer = clock.setTimer(Math.max(0, wakeMs - clock.monotonicMs()), () => this.#take({ kind: 'tick' }))
  }

  #reply(id: number, response: Response, records: readonly Uint8Array[]): void {
    const request = this.#replies.get(id)
    this.#replies.delete(id)
    request?.answer(response, records)
  }

  #fail(error: unknown): void {
    if (error instanceof AssertionError) throw error
    this.#options.logger.error(
      { error },
      'the metadata log failed; this node has left the quorum until it is restarted',
    )
    if (this.#closed === undefined) this.#options.onStorageFailure?.(error)
    this.#close(new KafkaError('KAFKA_STORAGE_ERROR', 'the metadata log failed', { cause: error }))
  }

  #close(reason: KafkaError): void {
    if (this.#closed !== undefined) return
    this.#closed = reason
    if (!this.#isStarted) return
    this.#timer?.cancel()
    this.#performer.close()
    this.#feed.push({ kind: 'resign', reason })
    for (const { reject } of this.#replies.values()) reject(reason.errorName)
    this.#replies.clear()
  }
}

function notLeading(epoch: number): KafkaError {
  return new KafkaError('NOT_CONTROLLER', `this node is not the quorum leader in epoch ${epoch}`)
}

/** Reads the election state. Returns undefined if `quorum-state` is missing or corrupt. */
async function loadElection({ quorumState, logger }: QuorumDriverOptions): Promise<Election | undefined> {
  const text = await quorumState.load()
  if (text === undefined) return undefined
  try {
    return decodeQuorumState(text).election
  } catch (error) {
    if (!(error instanceof QuorumStateError) || error.kind !== 'damaged') throw error
    logger.warn({ error }, 'quorum-state is corrupt; rebuilding it from the epochs in the metadata log')
    return undefined
  }
}
