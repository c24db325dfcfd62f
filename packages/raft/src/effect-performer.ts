import {
  AssertionError,
  assert,
  type Clock,
  type Logger,
  minOf,
  noteSituation,
  pushAll,
  rateLimited,
} from '@ottla/platform'
import { KafkaError, UnsupportedFieldError, UnsupportedVersionError } from '@ottla/protocol'
import type { CommittedFeed } from './committed-feed.ts'
import type { Complaint, Effect, SnapshotRead } from './core/effects.ts'
import { NO_LEADER } from './core/election.ts'
import type { RaftEvent } from './core/input.ts'
import type { Response } from './core/messages.ts'
import type { LogEnd, QuorumChange, Records } from './core/records.ts'
import type { LogStore, SnapshotPart } from './log-store.ts'
import { encodeControlRecords } from './quorum-records.ts'
import { encodeQuorumState } from './quorum-state.ts'
import type { QuorumStore } from './quorum-store.ts'
import { recordsIn } from './record-bytes.ts'
import { SnapshotScan } from './snapshot-scan.ts'
import type { QuorumTransport } from './transport.ts'
import type { WireContext } from './wire/wire.ts'
import { wireOf } from './wire/wires.ts'

export interface PerformerOptions {
  readonly log: LogStore
  readonly quorumState: QuorumStore
  readonly transport: QuorumTransport
  readonly clock: Clock
  readonly logger: Logger
  readonly place: () => WireContext
  readonly requestTimeoutMs: number
  /** Whether writes must be synced before they are acknowledged. A broker never votes, so it skips the sync. */
  readonly isDurable: boolean
  readonly voterIds: () => readonly number[]
  readonly feed: CommittedFeed
  /** Passes the outcome of an `Effect` back to the Raft state machine. */
  take(raftEvent: RaftEvent): void
  reply(id: number, response: Response, records: readonly Uint8Array[]): void
  /** Reports a disk failure that leaves the on-disk state unknown. */
  fail(error: unknown): void
  /** Called with the error after each failed write, and with `undefined` when writes succeed again. */
  onStorageFailure?: ((error: unknown) => void) | undefined
}

/** The retry interval for a failed `quorum-state` write. The node sends nothing until the write succeeds. */
const SAVE_RETRY_MS = 1000
const TROUBLE_INTERVAL_MS = 60_000

/**
 * Performs the `Effect`s of the Raft state machine in order. Each one finishes before the next starts, except for log
 * reads, log syncs and network requests.
 */
export class EffectPerformer {
  readonly #options: PerformerOptions
  /** A rate-limited logger for errors that repeat on every append, such as a full disk. */
  readonly #rateLimitedLogger: Logger
  readonly #queue: Effect[] = []
  readonly #reads = new Set<Promise<void>>()
  #isRunning = false
  #isClosed = false
  #isSyncing = false
  #mustSync = false
  /** The sequence number (`cutCount`) of the last completed log truncation. */
  #cutCount = 0
  /**
   * After a failed write, the Raft state machine truncates the unwritten records from its view of the log. This is the
   * sequence number (`cutCount`) of that truncation. Writes are skipped until the truncation is reached.
   */
  #skipsUntilCut: number | undefined
  /** Validates the snapshot that is being fetched. Undefined after a chunk has failed. */
  #scan: SnapshotScan | undefined
  /**
   * The last write errors of `quorum-state` and of the log. They are tracked separately because a nearly full disk may
   * have room for only one of the two writes.
   */
  readonly #failures: { election?: unknown; log?: unknown } = {}

  constructor(options: PerformerOptions) {
    this.#options = options
    this.#rateLimitedLogger = rateLimited(options.logger, options.clock, TROUBLE_INTERVAL_MS)
  }

  get waitingCount(): number {
    return this.#queue.length
  }

  perform(effects: readonly Effect[]): void {
    pushAll(this.#queue, effects)
    if (!this.#isRunning) this.#run()
  }

  /** Discards the queued effects. Operations in flight still finish. */
  close(): void {
    this.#isClosed = true
    this.#queue.length = 0
  }

  /** Runs the queued effects, synchronously until one needs I/O. A rejection here is a bug and ends the process. */
  #run(): void {
    this.#isRunning = true
    for (;;) {
      const effect = this.#queue.shift()
      if (effect === undefined || this.#isClosed) break
      const pending = this.#do(effect)
      if (pending === undefined) continue
      void pending.then(() => this.#run())
      return
    }
    this.#isRunning = false
  }

  #do(effect: Effect): Promise<void> | undefined {
    const { feed, log } = this.#options
    switch (effect.kind) {
      case 'save-election':
        return this.#isSaveSuperseded ? undefined : this.#save(effect)
      case 'write':
        return this.#write(effect.records)
      case 'write-control': {
        const place = { ...effect, timestampMs: this.#options.clock.now() }
        const records = recordsIn(encodeControlRecords(effect.records, place), { isTrusted: true })
        assert(records !== undefined, 'raft: control records encode to a complete batch')
        return this.#write(records)
      }
      case 'cut':
        return this.#cut(effect)
      case 'write-snapshot':
        return this.#receiveSnapshot(effect)
      case 'install-snapshot':
        return this.#installSnapshot(effect)
      case 'send':
        this.#send(effect)
        return undefined
      case 'reply':
        this.#reply(effect)
        return undefined
      case 'commit':
        log.commit(effect.offset)
        feed.push(effect)
        return undefined
      case 'leader': {
        const { epoch, leaderId, endpoints } = effect
        this.#options.logger.info({ epoch, leaderId }, 'the quorum has a new epoch or leader')
        feed.push({ kind: 'leader', leader: leaderId === NO_LEADER ? undefined : { id: leaderId, epoch, endpoints } })
        return undefined
      }
      case 'lead':
        feed.push(effect)
        return undefined
      case 'resign': {
        const reason = new KafkaError('NOT_CONTROLLER', `this node resigned as quorum leader of epoch ${effect.epoch}`)
        feed.push({ kind: 'resign', reason })
        return undefined
      }
      case 'complain':
        this.#complain(effect.about)
        return undefined
    }
  }

  /**
   * Whether this `quorum-state` write can be skipped, because a newer one is queued and no message depends on this one.
   * That happens when a sole voter elects itself.
   */
  get #isSaveSuperseded(): boolean {
    return this.#queue.find(({ kind }) => kind !== 'leader')?.kind === 'save-election'
  }

  async #save({ election, kraftVersion }: Effect & { kind: 'save-election' }): Promise<void> {
    const { quorumState, clock, voterIds } = this.#options
    const text = encodeQuorumState({ election, voterIds: voterIds() }, kraftVersion)
    while (!this.#isClosed) {
      try {
        await quorumState.save(text)
        this.#noteFailure('election', undefined)
        return
      } catch (error) {
        if (error instanceof AssertionError) throw error
        this.#rateLimitedLogger.error(
          { error, epoch: election.epoch },
          'quorum-state cannot be written: this node waits until it can',
        )
        this.#noteFailure('election', error)
        await clock.sleep(SAVE_RETRY_MS)
      }
    }
  }

  async #write(records: Records): Promise<void> {
    if (this.#skipsUntilCut !== undefined) return
    const { log, feed } = this.#options
    try {
      await log.append(records.bytes)
    } catch (error) {
      if (error instanceof AssertionError) throw error
      this.#rollBack(records, error)
      return
    }
    this.#noteFailure('log', undefined)
    feed.written(records)
    this.#sync()
  }

  #noteFailure(file: 'election' | 'log', error: unknown): void {
    if (this.#isClosed || this.#failures[file] === error) return
    this.#failures[file] = error
    this.#options.onStorageFailure?.(this.#failures.election ?? this.#failures.log)
  }

  /**
   * Reports the real log end offset to the Raft state machine after a failed write. The writes queued after the failed
   * one are dropped too.
   */
  #rollBack({ baseOffset }: Records, cause: unknown): void {
    const { log, feed, take } = this.#options
    this.#rateLimitedLogger.error({ error: cause, offset: baseOffset }, 'the metadata log cannot be written')
    this.#noteFailure('log', cause)
    const cuts = this.#queue.filter((effect) => effect.kind === 'cut').map(({ offset }) => offset)
    feed.reject(log.endOffset, new KafkaError('KAFKA_STORAGE_ERROR', 'the metadata log cannot be written', { cause }))
    take({ kind: 'write-failed', offset: Math.min(log.endOffset, minOf(cuts)) })
    this.#skipsUntilCut = this.#queue.findLast((effect) => effect.kind === 'cut')?.cutCount
  }

  async #cut({ offset, cutCount }: Effect & { kind: 'cut' }): Promise<void> {
    const { log, feed } = this.#options
    // Finish the reads for pending fetch responses before their records are truncated.
    await Promise.all(this.#reads)
    feed.cut(offset)
    try {
      if (offset < log.endOffset) await log.truncateTo(offset)
    } catch (error) {
      this.#options.fail(error)
      return
    }
    this.#cutCount = cutCount
    if (cutCount === this.#skipsUntilCut) this.#skipsUntilCut = undefined
    this.#sync()
  }

  async #receiveSnapshot({ snapshot, position, bytes }: Effect & { kind: 'write-snapshot' }): Promise<void> {
    if (position === 0) this.#scan = new SnapshotScan()
    if (this.#scan === undefined) return
    try {
      this.#scan.push(bytes)
      await this.#options.log.receiveSnapshot(snapshot, position, bytes)
    } catch (error) {
      this.#dropSnapshot(snapshot, error)
    }
  }

  async #installSnapshot({ snapshot, cutCount, keepsLog }: Effect & { kind: 'install-snapshot' }): Promise<void> {
    const { log, feed, take, fail, logger } = this.#options
    if (this.#scan === undefined) return
    let changes: readonly QuorumChange[]
    try {
      changes = this.#scan.finish(snapshot.offset)
      await log.keepSnapshot(snapshot)
    } catch (error) {
      this.#dropSnapshot(snapshot, error)
      return
    }
    this.#scan = undefined
    try {
      await feed.leaveLog(snapshot)
      if (!keepsLog) await log.truncateFullyAndStartAt(snapshot.offset)
    } catch (error) {
      fail(error)
      return
    }
    this.#cutCount = cutCount
    this.#noteFailure('log', undefined)
    logger.info({ ...snapshot }, 'installed a snapshot from the quorum leader')
    noteSituation('follower-installs-snapshot')
    take({ kind: 'snapshot-installed', snapshot, changes, keepsLog })
    feed.push({ kind: 'snapshot', snapshot })
  }

  /** Abandons a fetched snapshot. The log is unchanged, and the node fetches again. */
  #dropSnapshot(snapshot: LogEnd, error: unknown): void {
    if (error instanceof AssertionError) throw error
    this.#options.logger.error({ error, ...snapshot }, 'cannot install a snapshot from the quorum leader')
    this.#scan = undefined
    this.#noteFailure('log', error)
    this.#options.take({ kind: 'snapshot-failed' })
  }

  /** Schedules a log sync. Syncs run one at a time, and each covers all earlier writes. */
  #sync(): void {
    this.#mustSync = true
    if (this.#isSyncing) return
    this.#isSyncing = true
    void this.#syncOn()
  }

  async #syncOn(): Promise<void> {
    const { log, isDurable, take } = this.#options
    while (this.#mustSync && !this.#isClosed) {
      this.#mustSync = false
      const raftEvent = { kind: 'synced', offset: log.endOffset, cutCount: this.#cutCount } as const
      try {
        if (isDurable) await log.flush()
      } catch (error) {
        this.#options.fail(error)
        return
      }
      take(raftEvent)
    }
    this.#isSyncing = false
  }

  #send({ number, to, request }: Effect & { kind: 'send' }): void {
    const { transport, requestTimeoutMs, take, logger } = this.#options
    const place = this.#options.place()
    const wire = wireOf(request.kind)
    const decode = (message: unknown): Response => {
      const response = wire.decodeResponse(message, place)
      if (response === undefined) throw new Error(`the ${wire.api.name} request failed with a top-level error`)
      return response
    }
    const failed = (error: unknown) => {
      if (error instanceof AssertionError) throw error
      logger.debug(
        { error, nodeId: to.id, host: to.host, port: to.port, request: request.kind },
        'quorum request failed',
      )
      const isTooOld = error instanceof UnsupportedFieldError || error instanceof UnsupportedVersionError
      take({ kind: 'failure', number, reason: isTooOld ? 'unsupported-version' : 'failed' })
    }
    void transport
      .send(to, wire.api, wire.encodeRequest(request, place), requestTimeoutMs)
      .then(decode)
      .then((response) => take({ kind: 'response', number, response }), failed)
  }

  #reply({ id, response, read }: Effect & { kind: 'reply' }): void {
    const { log, reply, logger } = this.#options
    if (read === undefined) {
      reply(id, response, [])
      return
    }
    const failed = (error: unknown) => {
      logger.error({ error, ...read }, 'cannot read the metadata log for a fetch request')
      reply(id, { ...response, error: 'KAFKA_STORAGE_ERROR' }, [])
    }
    const reading =
      'snapshot' in read
        ? log
            .readSnapshot(read.snapshot, read.position, read.maxBytes)
            .then((part) => reply(id, withPart(response, read, part), []), failed)
        : log.read(read.offset, read.maxBytes).then((chunks) => reply(id, response, chunks), failed)
    this.#reads.add(reading)
    void reading.then(() => this.#reads.delete(reading))
  }

  #complain(about: Complaint): void {
    const { logger } = this.#options
    switch (about.problem) {
      case 'leader-lacks-committed':
        logger.error(about, 'the quorum leader is missing committed records; not following it')
        return
      case 'leader-has-no-snapshot':
        this.#rateLimitedLogger.warn(
          about,
          'the start of the metadata log is missing, and the leader has no snapshot yet',
        )
        return
      case 'records-do-not-fit':
        logger.error(about, 'the quorum leader sent records that do not continue the local log')
        return
    }
  }
}

/**
 * Adds a snapshot chunk to a FetchSnapshot response. Sets an error instead if the snapshot does not exist or the
 * position is past its end.
 */
function withPart(response: Response, { position }: SnapshotRead, part: SnapshotPart | undefined): Response {
  if (response.kind !== 'fetch-snapshot') return response
  if (part === undefined) return { ...response, error: 'SNAPSHOT_NOT_FOUND' }
  return position >= part.sizeBytes ? { ...response, error: 'POSITION_OUT_OF_RANGE' } : { ...response, ...part }
}
