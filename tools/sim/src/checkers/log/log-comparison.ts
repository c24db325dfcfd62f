import type { SeededRandom } from '@ottla/platform/simulated'
import { type BatchView, batches } from '@ottla/protocol/record'
import type { PartitionLog, TimestampedOffset } from '@ottla/storage'
import { compareCommitted } from '../committed-reader.ts'
import { demand } from '../violation.ts'
import { demandCompaction } from './compaction-checker.ts'
import { isControl, type KnownBatch, type LogModel } from './log-model.ts'
import { idleSinceMs, producerIn } from './producer-model.ts'

/** The batches read from a whole log. */
interface Content {
  readonly views: readonly BatchView[]
  readonly known: readonly KnownBatch[]
}

/**
 * Reads a whole log and records each batch in the model. Returns `undefined` if the log was truncated during the read.
 */
export async function readLog(
  model: LogModel,
  log: PartitionLog,
  { random, isQuiet }: { random: SeededRandom; isQuiet: boolean },
): Promise<Content | undefined> {
  const views: BatchView[] = []
  const known: KnownBatch[] = []
  let offset = log.logStartOffset
  for (;;) {
    const maxBytes = random.pick([1, 300, 2_000, 100_000])
    const result = await log.read({ offset, maxBytes, minOneBatch: true, upTo: 'log-end' })
    // Retention or a truncation removed the offset during the read.
    if (result.errorName === 'OFFSET_OUT_OF_RANGE' && (!isQuiet || offset < log.logStartOffset)) return undefined
    demand(result.errorName === 'NONE', () => `${model.name} cannot be read at ${offset}: ${result.errorName}`)
    if (result.sizeBytes === 0) return { views, known }
    for (const chunk of result.chunks) {
      for (const view of batches(chunk.slice())) {
        views.push(view)
        known.push(model.note(view))
        offset = view.lastOffset + 1
      }
    }
    result.release()
  }
}

/** Compares a log with its model. `isQuiet` means that there are no concurrent appends. */
export async function compareLog(
  model: LogModel,
  log: PartitionLog,
  options: { random: SeededRandom; isQuiet: boolean; expiredMs: number; nowMs: () => number },
): Promise<void> {
  const { random, isQuiet } = options
  const endBefore = log.logEndOffset
  const startBefore = log.logStartOffset
  const version = model.cutCount
  const content = await readLog(model, log, { random, isQuiet })
  if (content === undefined) return
  const { views, known } = content
  if (!isQuiet && (model.truncatedTo !== undefined || version !== model.cutCount)) return
  model.noteCleanable(log)
  demandComplete(model, log, known, endBefore)
  if (model.wasCompacted) {
    const { logStartOffset } = log
    const from = [logStartOffset, logStartOffset + random.integer(Math.max(1, endBefore - logStartOffset))]
    // The cleaner may have run during the read, so the time after it counts.
    const looked = { views, start: Math.max(startBefore, logStartOffset), end: endBefore, nowMs: options.nowMs(), from }
    demandCompaction(model, looked)
  }
  demandEpochs(model, log, { known, isQuiet })
  demandOnce(model)
  await compareCommitted(model, log, random)
  if (!isQuiet) return
  demand(log.logEndOffset === endBefore, () => `${model.name} has grown without an append`)
  const last = views.at(-1)?.lastOffset ?? endBefore - 1
  demand(
    model.wasCompacted || last + 1 === endBefore,
    () => `${model.name} ends at ${endBefore}, its last batch at ${last}`,
  )
  demandStable(model, log)
  demandProducers(model, log, options.expiredMs)
  if (model.wasCompacted) return
  await compareTimes(model, log, known, random)
}

function demandComplete(model: LogModel, log: PartitionLog, found: readonly KnownBatch[], end: number): void {
  const offsets = new Set(found.map(({ baseOffset }) => baseOffset))
  for (const batch of model.batches) {
    if (batch.lastOffset < log.logStartOffset || batch.lastOffset >= end || offsets.has(batch.baseOffset)) continue
    demand(model.wasCompacted, () => `${model.name}: the batch at ${batch.baseOffset} is missing`)
  }
}

function demandEpochs(
  model: LogModel,
  log: PartitionLog,
  { known, isQuiet }: { known: readonly KnownBatch[]; isQuiet: boolean },
): void {
  for (const { baseOffset, lastOffset, leaderEpoch } of known) {
    if (lastOffset < log.logStartOffset) continue
    const offset = Math.max(baseOffset, log.logStartOffset)
    // If a crash moved the log start offset back, the leader epochs before the lost start offset are unknown.
    if (log.epochAt(offset) === -1 && offset < model.logStartMax) continue
    demand(log.epochAt(offset) === leaderEpoch, () => {
      return `${model.name}: leader epoch ${log.epochAt(offset)} at ${offset}, but the batch there has epoch ${leaderEpoch}; ${JSON.stringify(log.epochs)}`
    })
    const end = log.endOffsetForEpoch(leaderEpoch)
    demand(end !== undefined && end.epoch === leaderEpoch && end.endOffset > offset, () => {
      return `${model.name}: epoch ${leaderEpoch} has a batch at ${offset} and ends at ${JSON.stringify(end)}`
    })
  }
  let previous = -1
  for (const { epoch, startOffset } of log.epochs) {
    demand(
      epoch > previous && (startOffset <= log.logEndOffset || !isQuiet),
      () => `${model.name}: epochs ${JSON.stringify(log.epochs)} of a log up to ${log.logEndOffset}`,
    )
    previous = epoch
  }
}

/** Checks that no batch of an idempotent producer is duplicated. */
function demandOnce(model: LogModel): void {
  const seen = new Map<string, KnownBatch>()
  for (const batch of model.batches) {
    const { producerId, producerEpoch, baseSequence } = batch
    if (producerId < 0 || isControl(batch) || model.forgetful.has(producerId)) continue
    const key = `${producerId} ${producerEpoch} ${baseSequence}`
    const other = seen.get(key)
    demand(
      other === undefined,
      () => `${model.name}: the batch at ${batch.baseOffset} is also stored at ${other!.baseOffset}`,
    )
    seen.set(key, batch)
  }
}

/** Checks the last stable offset against the transactions in the model's batches. */
function demandStable(model: LogModel, log: PartitionLog): void {
  const open = new Map<number, number>()
  let unstable = Number.POSITIVE_INFINITY
  let isEndForgotten = false
  for (const batch of model.batches) {
    if (!batch.isTransactional) continue
    const { producerId, baseOffset } = batch
    if (isControl(batch)) {
      const first = open.get(producerId)
      if (first !== undefined && baseOffset >= log.highWatermark) {
        unstable = Math.min(unstable, first)
        // Producer snapshots do not record completed transactions, so after a restart the log may not know that this
        // transaction's marker is above the high watermark.
        if (batch.number < model.firstOfLife) isEndForgotten = true
      }
      open.delete(producerId)
    } else if (!open.has(producerId)) open.set(producerId, baseOffset)
  }
  const first = Math.min(unstable, ...open.values())
  // Skip the check if the log may have lost the start of a transaction, or a whole transaction and its producer state.
  if (first < log.logStartOffset || model.hasForgotten) return
  if (log.lastStableOffset === log.logStartOffset && model.mayHaveUnreadTransactionBelow(log.logStartOffset)) return
  const expected = Math.min(log.highWatermark, first)
  // After a kill, the high watermark may move back to before the marker of a transaction whose first records were
  // compacted away. The last stable offset is then higher than the model expects.
  const isAbove = model.wasCompacted && log.lastStableOffset > expected && log.lastStableOffset <= log.highWatermark
  const withoutEnded = Math.min(log.highWatermark, ...open.values())
  demand(
    log.lastStableOffset === expected || isAbove || (isEndForgotten && log.lastStableOffset <= withoutEnded),
    () => {
      return `${model.name}: the last stable offset is ${log.lastStableOffset}, but should be ${expected}; high watermark ${log.highWatermark}`
    },
  )
}

/** Checks the log's producer state against the producers' batches. */
function demandProducers(model: LogModel, log: PartitionLog, expiredMs: number): void {
  const entries = new Map(log.producers().map((entry) => [entry.producerId, entry]))
  for (const producerId of new Set(model.batches.map((batch) => batch.producerId))) {
    const known = producerId < 0 ? undefined : producerIn(model.batches, producerId)
    if (known === undefined || !model.isPredictable(producerId)) continue
    const last = known.last as KnownBatch
    if (last.lastOffset < log.logStartOffset || idleSinceMs(model, last) <= expiredMs) continue
    const entry = entries.get(producerId)
    const found =
      entry === undefined
        ? undefined
        : [entry.producerEpoch, entry.batches.at(-1)?.lastSequence ?? -1, entry.currentTxnFirstOffset]
    const openSince = (known.openSince as KnownBatch | undefined)?.baseOffset ?? -1
    // If the start of a transaction was deleted, recovery finds a later first offset.
    const isCutOff =
      openSince >= 0 && openSince < log.logStartOffset && entry !== undefined && entry.currentTxnFirstOffset > openSince
    // If a producer's data batches were deleted but its marker was not, recovery may see only the marker.
    const lastData = known.batches.at(-1) as KnownBatch | undefined
    const isDataGone = lastData !== undefined && lastData.lastOffset < log.logStartOffset
    // As in Kafka, compaction may then remove the marker too, and a copy of the log has no trace of the producer.
    if (isDataGone && model.wasCompacted && entry === undefined) continue
    const lastSequence = isDataGone && entry?.batches.length === 0 ? -1 : known.lastSequence
    const expected = [known.epoch, lastSequence, isCutOff ? entry.currentTxnFirstOffset : openSince]
    demand(found?.join(' ') === expected.join(' '), () => {
      return `${model.name}: epoch, last sequence and open transaction of producer ${producerId} are ${found}, but should be ${expected}`
    })
  }
}

async function compareTimes(
  model: LogModel,
  log: PartitionLog,
  known: readonly KnownBatch[],
  random: SeededRandom,
): Promise<void> {
  const { logStartOffset } = log
  const records = known
    .flatMap(({ baseOffset, records: own, leaderEpoch }) =>
      own.map(({ timestampMs }, index) => ({ offset: baseOffset + index, timestampMs, leaderEpoch })),
    )
    .filter(({ offset }) => offset >= logStartOffset)
  for (let left = 3; left > 0 && records.length > 0; left -= 1) {
    const timestampMs = random.pick(records).timestampMs + random.pick([-1, 0, 1])
    const expected = records.find((record) => record.timestampMs >= timestampMs)
    const found = await log.offsetForTimestamp(timestampMs)
    // Retention deleted segments during the lookup.
    if (log.logStartOffset !== logStartOffset) return
    demandSame(model, `the first since ${timestampMs}`, expected, found)
  }
  const max = Math.max(...records.map(({ timestampMs }) => timestampMs))
  const expected = max < 0 ? undefined : records.find(({ timestampMs }) => timestampMs === max)
  const found = await log.offsetForMaxTimestamp()
  if (log.logStartOffset !== logStartOffset || (max < 0 && records.length > 0)) return
  demandSame(model, 'the youngest', expected, found)
}

function demandSame(
  model: LogModel,
  what: string,
  expected: TimestampedOffset | undefined,
  found: TimestampedOffset | undefined,
): void {
  const text = (value: TimestampedOffset | undefined) => {
    // If a crash moved the log start offset back, the leader epochs before the lost start offset are unknown.
    const isEpochLost = value !== undefined && value.offset < model.logStartMax
    return JSON.stringify(value, ['offset', 'timestampMs', ...(isEpochLost ? [] : ['leaderEpoch'])])
  }
  demand(
    text(expected) === text(found),
    () => `${model.name}: ${what} is ${text(expected)}, and ${text(found)} was found`,
  )
}
