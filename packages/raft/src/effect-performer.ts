import { AssertionError, assert, type Clock, type Logger, rateLimited } from '@ottla/platform'
import { KafkaError, UnsupportedFieldError, UnsupportedVersionError } from '@ottla/protocol'
import type { CommittedFeed } from './committed-feed.ts'
import type { Complaint, Effect, SnapshotRead } from './core/effects.ts'
import { NO_LEADER } from './core/election.ts'
import type { Happening } from './core/input.ts'
import type { Response } from './core/messages.ts'
import type { LogEnd, QuorumChange, Records } from './core/records.ts'
import type { LogStore, SnapshotPart } from './log-store.ts'
import { encodeControlRecords } from './quorum-records.ts'
import { encodeQuorumState } from './quorum-state.ts'
import type { QuorumStore } from './quorum-store.ts'
import { recordsIn } from './record-bytes.ts'
import { SnapshotScan } from './snapshot-scan.ts'
import type { QuorumTransport } from './transport.ts'
import type { Place } from './wire/wire.ts'
import { wireOf } from './wire/wires.ts'

export interface PerformerOptions {
  readonly log: LogStore
  readonly quorumState: QuorumStore
  readonly transport: QuorumTransport
  readonly clock: Clock
  readonly logger: Logger
  readonly place: () => Place
  readonly requestTimeoutMs: number
  /** Whether others may count on what this node has: a broker, which never votes, does not wait for its disk. */
  readonly isDurable: boolean
  readonly voterIds: () => readonly number[]
  readonly feed: CommittedFeed
  /** Something has come of an effect. */
  take(happening: Happening): void
  reply(id: number, response: Response, records: readonly Uint8Array[]): void
  /** The disk has failed in a way that leaves unknown what is on it. */
  fail(error: unknown): void
  /** Why this node cannot store what it must, after each failed attempt; `undefined` when it can again. */
  onStorageFailure?: ((error: unknown) => void) | undefined
}

/** How often a `quorum-state` that cannot be written is tried again. The node says nothing meanwhile. */
const SAVE_RETRY_MS = 1000
const TROUBLE_INTERVAL_MS = 60_000

/** Does what the core wants done, in order. Only reads and syncs of the log, and other nodes, are not waited for. */
export class EffectPerformer {
  readonly #options: PerformerOptions
  /** For what each append meets as long as a disk is full. */
  readonly #troubleLogger: Logger
  readonly #queue: Effect[] = []
  readonly #reads = new Set<Promise<void>>()
  #isRunning = false
  #isClosed = false
  #isSyncing = false
  #mustSync = false
  /** Of the last cut that was done. */
  #cutCount = 0
  /** A write has failed: those that follow have no place up to this cut, which takes back what was not written. */
  #skipsUntilCut: number | undefined
  /** Of the snapshot that is coming in; `undefined` when a part of it is lost. */
  #scan: SnapshotScan | undefined
  /** Kept apart, because a full disk may have room for one of the files and not for the other. */
  readonly #failures: { election?: unknown; log?: unknown } = {}

  constructor(options: PerformerOptions) {
    this.#options = options
    this.#troubleLogger = rateLimited(options.logger, options.clock, TROUBLE_INTERVAL_MS)
  }

  get waitingCount(): number {
    return this.#queue.length
  }

  perform(effects: readonly Effect[]): void {
    this.#queue.push(...effects)
    if (!this.#isRunning) this.#run()
  }

  /** Does nothing more. What is under way comes to its end. */
  close(): void {
    this.#isClosed = true
    this.#queue.length = 0
  }

  /** Without a promise, as long as nothing has to be waited for. What rejects here is a bug, and ends the process. */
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
        return this.#isOvertaken ? undefined : this.#save(effect)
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
        const reason = new KafkaError(
          'NOT_CONTROLLER',
          `this node does not lead the quorum since epoch ${effect.epoch}`,
        )
        feed.push({ kind: 'resign', reason })
        return undefined
      }
      case 'complain':
        this.#complain(effect.about)
        return undefined
    }
  }

  /** The next election is known already, and nothing that leaves this node rests on the one before it. The only voter wins at once. */
  get #isOvertaken(): boolean {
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
        this.#troubleLogger.error(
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
      this.#takeBack(records, error)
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

  /** Tells the core where the log really ends. It has decided on more since, none of which can be written now. */
  #takeBack({ baseOffset }: Records, cause: unknown): void {
    const { log, feed, take } = this.#options
    this.#troubleLogger.error({ error: cause, offset: baseOffset }, 'the metadata log cannot be written')
    this.#noteFailure('log', cause)
    const cuts = this.#queue.filter((effect) => effect.kind === 'cut').map(({ offset }) => offset)
    feed.refuse(log.endOffset, new KafkaError('KAFKA_STORAGE_ERROR', 'the metadata log cannot be written', { cause }))
    take({ kind: 'write-failed', offset: Math.min(log.endOffset, ...cuts) })
    this.#skipsUntilCut = this.#queue.findLast((effect) => effect.kind === 'cut')?.cutCount
  }

  async #cut({ offset, cutCount }: Effect & { kind: 'cut' }): Promise<void> {
    const { log, feed } = this.#options
    // What has been promised to a follower is read before it goes.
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
    logger.info({ ...snapshot }, 'took over a snapshot of the leader')
    take({ kind: 'snapshot-installed', snapshot, changes, keepsLog })
    feed.push({ kind: 'snapshot', snapshot })
  }

  /** The log is as before, and the leader is asked again. */
  #dropSnapshot(snapshot: LogEnd, error: unknown): void {
    if (error instanceof AssertionError) throw error
    this.#options.logger.error({ error, ...snapshot }, 'a snapshot of the leader cannot be taken over')
    this.#scan = undefined
    this.#noteFailure('log', error)
    this.#options.take({ kind: 'snapshot-failed' })
  }

  /** One sync after the other, each for all that was written before it. */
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
      const happening = { kind: 'synced', offset: log.endOffset, cutCount: this.#cutCount } as const
      try {
        if (isDurable) await log.flush()
      } catch (error) {
        this.#options.fail(error)
        return
      }
      take(happening)
    }
    this.#isSyncing = false
  }

  #send({ number, to, request }: Effect & { kind: 'send' }): void {
    const { transport, requestTimeoutMs, take, logger } = this.#options
    const place = this.#options.place()
    const wire = wireOf(request.kind)
    const decode = (message: unknown): Response => {
      const response = wire.decodeResponse(message, place)
      if (response === undefined) throw new Error(`the ${wire.api.name} request was refused as a whole`)
      return response
    }
    const failed = (error: unknown) => {
      if (error instanceof AssertionError) throw error
      logger.debug({ error, nodeId: to.id, host: to.host, port: to.port, request: request.kind }, 'no answer')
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
      logger.error({ error, ...read }, 'the metadata log cannot be read for another node')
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
        logger.error(about, 'the leader of the quorum lacks committed records: it is not followed')
        return
      case 'leader-has-no-snapshot':
        this.#troubleLogger.warn(about, 'the metadata log lacks its beginning, and the leader has no snapshot yet')
        return
      case 'records-do-not-fit':
        logger.error(about, 'the leader of the quorum has sent records that do not fit to the log')
        return
    }
  }
}

/** A part of a snapshot, or why there is none. */
function withPart(response: Response, { position }: SnapshotRead, part: SnapshotPart | undefined): Response {
  if (response.kind !== 'fetch-snapshot') return response
  if (part === undefined) return { ...response, error: 'SNAPSHOT_NOT_FOUND' }
  return position >= part.sizeBytes ? { ...response, error: 'POSITION_OUT_OF_RANGE' } : { ...response, ...part }
}
