import { noteSituation } from '@ottla/platform'
import type { SeededRandom } from '@ottla/platform/simulated'
import type { AppendResult, PartitionLog } from '@ottla/storage'
import type { KnownBatch, LogModel } from '../../checkers/log/log-model.ts'
import {
  idleSinceMs,
  type ProducerView,
  producerIn,
  takenBy,
  type Verdict,
  verdictsFor,
} from '../../checkers/log/producer-model.ts'
import { demand, Violation } from '../../checkers/violation.ts'
import { BatchMaker, type MadeBatch } from './batch-maker.ts'
import { hasExcuse, type Stage, type StorageRun, tell } from './stage.ts'

/** Performs client, marker and follower appends, and checks each result. */
export class LogWrites {
  readonly #stage: Stage
  readonly #random: SeededRandom
  readonly #maker: BatchMaker

  constructor(stage: Stage, random: SeededRandom) {
    this.#stage = stage
    this.#random = random
    const { isCompacting } = stage.plan
    this.#maker = new BatchMaker(random.fork('batches'), { nowMs: () => stage.node.time.wallMs, isCompacting })
  }

  async append(run: StorageRun, model: LogModel, log: PartitionLog): Promise<void> {
    const made = this.#maker.draw(model)
    const { batch } = made
    const verdicts = this.#verdicts(run, model, log, made)
    const isClear = verdicts.size === 1 && !this.#mayBeTooLarge(model, made)
    batch.isExpected = isClear ? verdicts.has('accepted') : undefined
    const memory = this.#random.chance(0.5) ? run.pool.lend(made.bytes) : undefined
    model.submit(batch)
    const { length } = made.bytes
    const { config } = model
    tell(this.#stage, 'append', model, { ...batch, records: batch.records.length, verdicts: [...verdicts] })
    const result = await log.append(made.bytes, {
      leaderEpoch: batch.leaderEpoch,
      origin: 'client',
      ...(memory === undefined ? {} : { memory }),
    })
    tell(this.#stage, 'appended', model, { number: batch.number, ...result })
    if (result.errorName !== 'NONE' || result.isDuplicate) run.pool.forget(memory)
    if (this.#isDiskError(run, model, log, made, result)) return
    if (result.isDuplicate) {
      this.#duplicate(model, made, result, verdicts)
      return
    }
    if (result.errorName === 'NONE') {
      demand(verdicts.has('accepted'), () => `${model.name}: batch ${batch.number} was accepted, not ${[...verdicts]}`)
      demand(!made.lacksKey || !config.isCompacted, () => `${model.name} accepted a record without a key`)
      this.#accepted(model, made, result, config.flushMessages === 1)
      return
    }
    this.#stage.counts.refused += 1
    model.reject([batch], false)
    this.#demandReason(model, made, { result, verdicts, length, config })
  }

  #demandReason(
    model: LogModel,
    { batch, lacksKey }: MadeBatch,
    found: { result: AppendResult; verdicts: ReadonlySet<Verdict>; length: number; config: LogModel['config'] },
  ): void {
    const { errorName, errorMessage } = found.result
    const { config, length, verdicts } = found
    const room = Math.min(config.maxMessageBytes, config.segmentSizeBytes)
    switch (errorName) {
      case 'MESSAGE_TOO_LARGE':
      case 'RECORD_LIST_TOO_LARGE':
        // Recompression may make the batch larger.
        demand(
          length > room || config.compressionType !== 'producer' || length < 2000,
          () => `${model.name}: ${length} bytes are too large`,
        )
        return
      case 'INVALID_RECORD':
        demand(lacksKey && config.isCompacted, () => `${model.name} rejected batch ${batch.number}: ${errorMessage}`)
        return
      // A new log returns the first of these for a batch that may be ahead of its producer's first one.
      case 'NOT_LEADER_OR_FOLLOWER':
      case 'OUT_OF_ORDER_SEQUENCE_NUMBER':
      case 'INVALID_PRODUCER_EPOCH':
      case 'INVALID_TXN_STATE':
        demand(verdicts.has('refused'), () => {
          return `${model.name} rejected batch ${batch.number} with ${errorName} (${errorMessage}), not ${[...verdicts]}`
        })
        return
      default:
        throw new Violation(`${model.name} rejected batch ${batch.number} with ${errorName}: ${errorMessage}`)
    }
  }

  /** Whether the batch may exceed the size limit after recompression with the topic's codec. */
  #mayBeTooLarge({ config }: LogModel, { batch, bytes, lacksKey }: MadeBatch): boolean {
    let plainBytes = 100
    for (const { key, value } of batch.records) plainBytes += 40 + (key?.length ?? 0) + (value?.length ?? 0)
    return lacksKey || Math.max(bytes.length, plainBytes) > Math.min(config.maxMessageBytes, config.segmentSizeBytes)
  }

  #duplicate(model: LogModel, { batch }: MadeBatch, result: AppendResult, verdicts: ReadonlySet<Verdict>): void {
    model.reject([batch], false)
    demand(
      verdicts.has('duplicate'),
      () => `${model.name}: batch ${batch.number} was treated as a duplicate, expected ${[...verdicts]}`,
    )
    const original = model.at(result.baseOffset)
    // The log reported this batch as a duplicate. That cannot be verified if the original batch was deleted or
    // truncated.
    if (original === undefined) return
    demand(original.baseOffset === result.baseOffset && original.baseSequence === batch.baseSequence, () => {
      return `${model.name}: batch ${batch.number} is not a duplicate of the batch at ${result.baseOffset}`
    })
  }

  /** Returns the acceptable outcomes of an append. */
  #verdicts(run: StorageRun, model: LogModel, log: PartitionLog, { batch }: MadeBatch): ReadonlySet<Verdict> {
    if (batch.producerId < 0) return new Set(['accepted'])
    const known = producerIn(takenBy(model), batch.producerId)
    const isBehindStart =
      known !== undefined && 'lastOffset' in known.last && (known.last as KnownBatch).lastOffset < log.logStartOffset
    // If the producer's data was deleted, the log may remember only its later marker.
    const lastData = known?.batches.at(-1)
    const isDataGone =
      lastData !== undefined && 'lastOffset' in lastData && Number(lastData.lastOffset) < log.logStartOffset
    // The log may remember a producer whose batches were all deleted.
    const isGone = known === undefined && log.logStartOffset > 0
    const isDoubtful = model.pending.some(({ producerId, isExpected }) => {
      return producerId === batch.producerId && isExpected === undefined
    })
    const remembers =
      !this.#mayHaveExpired(model, known) &&
      !isDataGone &&
      !isGone &&
      !isBehindStart &&
      !isDoubtful &&
      run.troubles.size === 0
    if (!remembers) model.forgetful.add(batch.producerId)
    const isSure = model.isPredictable(batch.producerId)
    const since = (surelyKnownFrom: number) => verdictsFor(known, batch, { isSure, surelyKnownFrom })
    const verdicts = since(Math.max(model.firstOfLife, model.firstAfterCut))
    noteSituation('duplicate-from-before-truncation', verdicts.size > since(model.firstOfLife).size)
    return verdicts
  }

  #mayHaveExpired(model: LogModel, known: ProducerView | undefined): boolean {
    const { node, plan } = this.#stage
    return (
      known !== undefined && node.time.wallMs - idleSinceMs(model, known.last) >= plan.config.producerIdExpirationMs
    )
  }

  async copy(run: StorageRun, model: LogModel, log: PartitionLog): Promise<void> {
    if (model.pending.length > 0 || log.failure !== undefined || run.troubles.size > 0) return
    const made: MadeBatch[] = []
    let offset = model.end
    for (let left = 1 + this.#random.integer(3); left > 0; left -= 1) {
      if (model.wasCompacted && this.#random.chance(0.3)) {
        model.hasGaps = true
        offset += this.#random.integer(4)
      }
      const next = this.#maker.drawCopy(model, offset)
      const { producerId } = next.batch
      // A follower append skips producer validation. If the producer's state has expired, the log then knows the
      // producer only from this batch.
      if (this.#mayHaveExpired(model, producerIn(takenBy(model), producerId))) {
        noteSituation('follower-appends-for-expired-producer', !model.forgetful.has(producerId))
        model.forgetful.add(producerId)
      }
      next.batch.isExpected = true
      made.push(next)
      model.submit(next.batch)
      offset += next.batch.records.length
    }
    tell(this.#stage, 'copy', model, {
      batches: made.map(({ batch }) => ({ ...batch, records: batch.records.length })),
    })
    const bytes = Buffer.concat(made.map((each) => each.bytes))
    const result = await log.appendAsFollower(new Uint8Array(bytes))
    for (const each of made.slice(0, 1)) if (this.#isDiskError(run, model, log, each, result, made)) return
    demand(
      result.errorName === 'NONE',
      () => `${model.name} rejected a replicated batch: ${result.errorName} ${result.errorMessage}`,
    )
    this.#stage.counts.acknowledged += 1
    model.acknowledge(
      made.map(({ batch }) => batch),
      { baseOffset: result.baseOffset, stampMs: -1 },
    )
  }

  async mark(run: StorageRun, model: LogModel, log: PartitionLog): Promise<void> {
    const made = this.#maker.drawMarker(model)
    if (made === undefined) return
    const { batch } = made
    tell(this.#stage, 'mark', model, batch)
    // Expect the marker to be accepted, although a log that has lost the producer's state or last batches may reject it.
    batch.isExpected = true
    model.submit(batch)
    const { flushMessages } = model.config
    const result = await log.append(made.bytes, { leaderEpoch: batch.leaderEpoch, origin: 'coordinator' })
    if (this.#isDiskError(run, model, log, made, result)) return
    if (result.errorName !== 'NONE') {
      model.reject([batch], false)
      const isTooSmall = Math.min(model.config.maxMessageBytes, model.config.segmentSizeBytes) < made.bytes.length
      demand(isTooSmall || run.troubles.size > 0 || !model.isPredictable(batch.producerId), () => {
        return `${model.name} rejected a marker: ${result.errorName} ${result.errorMessage}`
      })
      return
    }
    this.#accepted(model, made, result, flushMessages === 1)
  }

  #accepted(model: LogModel, { batch }: MadeBatch, result: AppendResult, flushesEach: boolean): void {
    const { baseOffset, lastOffset, logAppendTimeMs } = result
    this.#stage.counts.acknowledged += 1
    demand(lastOffset - baseOffset + 1 === batch.records.length, () => {
      return `${model.name}: ${batch.records.length} records are stored at ${baseOffset} to ${lastOffset}`
    })
    demand((batch.stampedFromMs === undefined) === (logAppendTimeMs === -1), () => {
      return `${model.name}: batch ${batch.number} was stamped with ${logAppendTimeMs}`
    })
    model.acknowledge([batch], { baseOffset, stampMs: logAppendTimeMs })
    if (flushesEach && model.config.flushMessages === 1) model.synced(lastOffset + 1)
  }

  /** Whether a disk fault explains the append's error. */
  #isDiskError(
    run: StorageRun,
    model: LogModel,
    log: PartitionLog,
    { batch }: MadeBatch,
    result: AppendResult,
    all?: readonly MadeBatch[],
  ): boolean {
    if (result.errorName !== 'KAFKA_STORAGE_ERROR') return false
    run.isMemoryUnknown = true
    demand(hasExcuse(run, model), () => `${model.name} rejected batch ${batch.number}: ${result.errorMessage}`)
    model.reject(
      all === undefined ? [batch] : all.map((each) => each.batch),
      log.failure !== undefined || model.config.flushMessages !== Number.POSITIVE_INFINITY,
    )
    model.forgetful.add(batch.producerId)
    return true
  }
}
