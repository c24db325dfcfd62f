import { isControl, type LogModel, lastSequenceOf, type ModelBatch } from './log-model.ts'

/** The outcome of appending an idempotent producer's batch. */
export type Verdict = 'accepted' | 'duplicate' | 'refused'

/** The expected producer state, derived from the batches that the log has accepted. */
export interface ProducerView {
  readonly epoch: number
  /** The batches of the producer's latest epoch. */
  readonly batches: readonly ModelBatch[]
  readonly lastSequence: number
  /** The first batch of the open transaction. */
  readonly openSince: ModelBatch | undefined
  readonly last: ModelBatch
}

const BATCHES_KEPT = 5
const ANY_VERDICT: ReadonlySet<Verdict> = new Set(['accepted', 'refused', 'duplicate'])

/** Derives a producer's state from the batches. Returns `undefined` if the producer has written nothing. */
export function producerIn(batches: Iterable<ModelBatch>, producerId: number): ProducerView | undefined {
  let view: ProducerView | undefined
  for (const batch of batches) {
    if (batch.producerId !== producerId) continue
    const isSameEpoch = view?.epoch === batch.producerEpoch
    const earlier: readonly ModelBatch[] = isSameEpoch ? view!.batches : []
    if (isControl(batch)) {
      view = {
        epoch: batch.producerEpoch,
        batches: earlier,
        lastSequence: isSameEpoch ? view!.lastSequence : -1,
        openSince: undefined,
        last: batch,
      }
    } else {
      view = {
        epoch: batch.producerEpoch,
        batches: [...earlier, batch],
        lastSequence: lastSequenceOf(batch),
        openSince: batch.isTransactional ? (view?.openSince ?? batch) : view?.openSince,
        last: batch,
      }
    }
  }
  return view
}

/**
 * The earliest time from which a producer's expiration may be measured. As in Kafka, compaction lowers a batch's
 * timestamp to that of its remaining records, and a copy of the log derives its producer state from those batches.
 */
export function idleSinceMs(
  { wasCompacted }: Pick<LogModel, 'wasCompacted'>,
  last: Pick<ModelBatch, 'records'>,
): number {
  return (wasCompacted ? Math.min : Math.max)(...last.records.map(({ timestampMs }) => timestampMs))
}

/** Returns all acceptable outcomes of appending the batch. */
export function verdictsFor(
  known: ProducerView | undefined,
  batch: ModelBatch,
  options: { isSure: boolean; surelyKnownFrom: number },
): ReadonlySet<Verdict> {
  if (!options.isSure) return ANY_VERDICT
  if (known === undefined) return new Set(['accepted'])
  const { producerEpoch, baseSequence } = batch
  const verdicts = new Set<Verdict>()
  if (producerEpoch < known.epoch) verdicts.add('refused')
  else if (producerEpoch > known.epoch) verdicts.add(baseSequence === 0 ? 'accepted' : 'refused')
  else {
    const sameIndex = known.batches.findIndex(
      (other) => other.baseSequence === baseSequence && lastSequenceOf(other) === lastSequenceOf(batch),
    )
    if (sameIndex >= 0) {
      const isKept = sameIndex >= known.batches.length - BATCHES_KEPT
      if (isKept) verdicts.add('duplicate')
      // After a restart or a truncation, the log may remember only each producer's last batch.
      const isSurelyKnown = known.batches[sameIndex]!.number >= options.surelyKnownFrom
      if (!isKept || (!isSurelyKnown && sameIndex < known.batches.length - 1)) verdicts.add('refused')
    } else verdicts.add(baseSequence === known.lastSequence + 1 ? 'accepted' : 'refused')
  }
  return verdicts
}

/** Returns the accepted and expected batches in call order. An fsync can make an earlier append complete later. */
export function takenBy({ batches, pending }: LogModel): readonly ModelBatch[] {
  const expected = pending.filter(({ isExpected }) => isExpected !== false)
  if (expected.length === 0) return batches
  return [...batches, ...expected].sort((left, right) => left.number - right.number)
}
