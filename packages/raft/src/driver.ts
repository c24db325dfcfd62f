import { AssertionError, assert, type Clock, type Logger, type Random, type Timer } from '@ottla/platform'
import { type ApiSpec, type ErrorName, KafkaError, type MessageInput } from '@ottla/protocol'
import { CommittedFeed } from './committed-feed.ts'
import type { Election } from './core/election.ts'
import type { Happening } from './core/input.ts'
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
import type { Place, Wire } from './wire/wire.ts'
import { wireFor } from './wire/wires.ts'

export interface QuorumDriverOptions extends NodeOptions {
  readonly clusterId: string
  /** `controller.quorum.voters`. They count as long as the log has none. */
  readonly staticVoters: readonly Voter[]
  readonly log: LogStore
  readonly quorumState: QuorumStore
  readonly transport: QuorumTransport
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Called with the cause while this node cannot store the log or its vote, and with `undefined` when it can again. */
  readonly onStorageFailure?: ((error: unknown) => void) | undefined
}

/** A node of the quorum at one moment. */
export interface QuorumNodeState {
  readonly role: RoleName
  readonly epoch: number
  /** -1 while no leader is known. */
  readonly leaderId: number
  /** -1 where it has not voted in this epoch. */
  readonly votedId: number
  readonly committedOffset: number
  /** This node has stored everything that was committed when it last heard from the leader of its epoch. */
  readonly isCaughtUp: boolean
  readonly endOffset: number
  readonly endEpoch: number
  readonly voterCount: number
  /** As the leader knows; 0 on all others. */
  readonly observerCount: number
}

interface WaitingRequest {
  answer(response: Response, records: readonly Uint8Array[]): void
  refuse(error: ErrorName): void
}

const DOES_WITHOUT_SNAPSHOT = 'a snapshot of the metadata is damaged; an older one and the log make up for it'
const ASKS_FOR_SNAPSHOT = 'a snapshot of the metadata is damaged; the leader of the quorum is asked for another one'

/** With more effects than this in front of a disk that does not answer, a node takes nothing more from others. */
const WAITING_EFFECTS_MAX = 10_000

/**
 * A node of the quorum in the real world: gives the core what happens, and has done what it wants. The program above appends here
 * while this node leads, and hears of all that is committed under any leader.
 */
export class QuorumDriver {
  readonly #options: QuorumDriverOptions
  readonly #node: RaftNode
  /** At the start. */
  readonly #newestSnapshot: LogEnd | undefined
  /** That the start has found, and passed over. */
  readonly damagedSnapshots: readonly LogEnd[]
  readonly #replies = new Map<number, WaitingRequest>()
  #requestCount = 0
  #feed!: CommittedFeed
  #performer!: EffectPerformer
  #timer: Timer | undefined
  #isStarted = false
  #closed: KafkaError | undefined
  #onStep: (() => void) | undefined

  /** Reads what the disk has. Nothing is sent before `start`. */
  static async open(options: QuorumDriverOptions): Promise<QuorumDriver> {
    const { log, clock, staticVoters } = options
    const election = await loadElection(options)
    // An earlier process may have written what no sync has reached, and others will be told that it is here.
    await log.flush()
    const found = await findLog(log)
    const { newestSnapshot } = found.log
    const whatNow = found.log.lacksBeginning ? ASKS_FOR_SNAPSHOT : DOES_WITHOUT_SNAPSHOT
    for (const { id, error } of found.damaged) options.logger.error({ ...id, error }, whatNow)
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
   * Begins to take part. From now on the listener hears what happens, in order. It knows all below `heardOffset`; where that is
   * below the newest snapshot, it hears of that first.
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
      place: () => this.#place,
      requestTimeoutMs: config.requestTimeoutMs,
      isDurable: canVote,
      voterIds: () => this.#node.voters.map(({ id }) => id),
      feed: this.#feed,
      take: (happening) => this.#take(happening),
      reply: (id, response, records) => this.#reply(id, response, records),
      fail: (error) => this.#fail(error),
      onStorageFailure: this.#options.onStorageFailure,
    })
    this.#isStarted = true
    if (this.#newestSnapshot !== undefined) this.#feed.push({ kind: 'snapshot', snapshot: this.#newestSnapshot })
    this.#tellOfKnownLeader()
    this.#take({ kind: 'tick' })
  }

  /** Of the epoch in which this node has stopped. It may lead still, and then nothing changes that would be told of. */
  #tellOfKnownLeader(): void {
    const { election, leaderEndpoints: endpoints, hasLeader, self } = this.#node
    const { leaderId: id, epoch } = election
    if (hasLeader && id !== self.id) this.#feed.push({ kind: 'leader', leader: { id, epoch, endpoints } })
  }

  /** For gauges. */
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

  /** For a person who looks for what is wrong. */
  describe(): string {
    const { role, election, log, committedOffset } = this.#node
    const { epoch, leaderId } = election
    return `${role.name} in epoch ${epoch} of ${leaderId}, log to ${log.endOffset}, synced to ${log.syncedOffset}, committed to ${committedOffset}`
  }

  /** Who votes, as this node knows. */
  get voters(): readonly Voter[] {
    return this.#node.voters
  }

  /** This node needs no other one to commit. */
  get isOnlyVoter(): boolean {
    return this.#node.isOnlyVoter
  }

  /** Of `kraft.version`: from 1 on the voters stand in the log. */
  get kraftVersion(): number {
    return this.#node.history.kraftVersion
  }

  /** Where the next append begins. Read it, make the batches, and append them, all in one turn of the event loop. */
  get nextOffset(): number {
    return this.#node.log.endOffset
  }

  /**
   * Appends whole batches while this node leads in `epoch`. Without any bytes it resolves when what came before is committed.
   * Rejects for a bug only.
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

  /** Answers a request of another node, or of a client that asks about the quorum. */
  answer<RequestMessage, ResponseMessage>(
    api: ApiSpec<RequestMessage, ResponseMessage>,
    message: RequestMessage,
  ): Promise<MessageInput<ResponseMessage>> {
    const wire = wireFor(api) as Wire<Request, Response, RequestMessage, ResponseMessage>
    const refusal = this.#refusal(message as { readonly clusterId?: string | null })
    const request = refusal === undefined ? wire.decodeRequest(message, this.#place) : undefined
    if (request === undefined) return Promise.resolve(wire.refuse(refusal ?? 'INVALID_REQUEST'))
    return new Promise((resolve) => {
      this.#ask(request, {
        answer: (response, records) => resolve(wire.encodeResponse(response, this.#place, records)),
        refuse: (error) => resolve(wire.refuse(error)),
      })
    })
  }

  /** Has the program write a snapshot of what it has heard of up to this end. */
  async writeSnapshot(snapshot: LogEnd, write: () => Promise<void>): Promise<void> {
    checkSnapshot(this.#node, snapshot)
    await write()
    this.#take({ kind: 'snapshot-written', snapshot })
  }

  /** Has it remove what lies before the end of this snapshot. */
  async trimLog(snapshot: LogEnd, trim: () => Promise<void>): Promise<void> {
    await trim()
    this.#take({ kind: 'log-trimmed', snapshot })
  }

  /**
   * Raises `kraft.version`: from 1 on the voters stand in the log, and can change while the cluster runs. Rejects with a
   * `KafkaError` where that is not possible, and resolves when it is committed.
   */
  async upgrade(kraftVersion: number, options: { readonly isDryRun?: boolean } = {}): Promise<void> {
    const request = { kind: 'upgrade', kraftVersion, isDryRun: options.isDryRun === true } as const
    const response = await new Promise<Response>((answer, reject) => {
      this.#ask(request, { answer, refuse: (error) => reject(new KafkaError(error)) })
    })
    if (response.error !== 'NONE')
      throw new KafkaError(response.error, 'detail' in response ? response.detail : undefined)
    const end = await this.#feed.whenCommitted(this.nextOffset)
    if (end.kind !== 'committed') throw end.error
  }

  /** Gives the leadership up, if this node has it. */
  resign(epoch: number): void {
    this.#take({ kind: 'resign', epoch })
  }

  /** Hands the leadership over, waits for a successor, but not for longer than `timeoutMs`, and takes no part any more. */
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

  get #place(): Place {
    const { clusterId, listenerName, clock } = this.#options
    return { clusterId, listenerName, wallOffsetMs: clock.now() - clock.monotonicMs() }
  }

  #ask(request: Request, waiting: WaitingRequest): void {
    this.#requestCount += 1
    this.#replies.set(this.#requestCount, waiting)
    this.#take({ kind: 'request', id: this.#requestCount, request })
  }

  #refusal({ clusterId }: { readonly clusterId?: string | null }): ErrorName | undefined {
    if (!this.#isStarted || this.#performer.waitingCount > WAITING_EFFECTS_MAX) return 'BROKER_NOT_AVAILABLE'
    if (this.#closed !== undefined) return this.#closed.errorName
    // A sender that names no cluster means this one.
    return clusterId == null || clusterId === this.#options.clusterId ? undefined : 'INCONSISTENT_CLUSTER_ID'
  }

  #take(happening: Happening): void {
    if (!this.#isStarted || this.#closed !== undefined) return
    this.#performer.perform(step(this.#node, { nowMs: this.#options.clock.monotonicMs(), ...happening }))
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
    this.#options.logger.error({ error }, 'the metadata log failed: this node takes no part until a restart')
    if (this.#closed === undefined) this.#options.onStorageFailure?.(error)
    this.#close(new KafkaError('KAFKA_STORAGE_ERROR', 'the metadata log failed', { cause: error }))
  }

  #close(reason: KafkaError): void {
    if (this.#closed !== undefined) return
    this.#closed = reason
    this.#timer?.cancel()
    this.#performer.close()
    this.#feed.push({ kind: 'resign', reason })
    for (const { refuse } of this.#replies.values()) refuse(reason.errorName)
    this.#replies.clear()
  }
}

function notLeading(epoch: number): KafkaError {
  return new KafkaError('NOT_CONTROLLER', `this node does not lead epoch ${epoch} of the quorum`)
}

/** `undefined` where the file is not there, or has lost what stood in it. */
async function loadElection({ quorumState, logger }: QuorumDriverOptions): Promise<Election | undefined> {
  const text = await quorumState.load()
  if (text === undefined) return undefined
  try {
    return decodeQuorumState(text).election
  } catch (error) {
    if (!(error instanceof QuorumStateError) || error.kind !== 'damaged') throw error
    logger.warn({ error }, 'quorum-state is made anew from the epochs in the metadata log')
    return undefined
  }
}
