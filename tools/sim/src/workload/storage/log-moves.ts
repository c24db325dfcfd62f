import { noteSituation } from '@ottla/platform'
import type { SeededRandom } from '@ottla/platform/simulated'
import type { PartitionLog } from '@ottla/storage'
import type { LogModel } from '../../checkers/log/log-model.ts'
import { demand } from '../../checkers/violation.ts'
import { hasExcuse, logOf, type Stage, type StorageRun, tell } from './stage.ts'

const SHORT_EXPIRATION_MS = 86_400_000

/** Moves live logs between log directories, as AlterReplicaLogDirs does. */
export class LogMoves {
  readonly #stage: Stage
  readonly #random: SeededRandom

  constructor(stage: Stage) {
    this.#stage = stage
    this.#random = stage.world.random.fork('moves')
  }

  /** Starts or cancels a move, waits for it, and checks that the log's state is unchanged. */
  async move(run: StorageRun, model: LogModel, log: PartitionLog): Promise<void> {
    const { world, plan, counts } = this.#stage
    if (plan.directories.length < 2 || log.failure !== undefined) return
    const path = this.#random.pick(plan.directories)
    const isAlone = run.running.size === 0 && model.pending.length === 0
    const before = whatMoves(log)
    const { config } = model
    const { operations } = counts
    tell(this.#stage, 'move', model, { path })
    const answer = await run.manager.moveLog(model, path)
    demand(answer === 'accepted' || hasExcuse(run, model), () => `${model.name} does not move to ${path}: ${answer}`)
    while (await isMoving(run, model)) {
      await world.sleep(this.#random.between([0, 2]))
      if (run.isOver) return
    }
    if (answer !== 'accepted' || operations !== counts.operations || !isAlone || hasExcuse(run, model)) return
    if (logOf(run, model) !== log) return
    tell(this.#stage, 'moved', model, { directory: log.directory })
    demand(log.directory === path, () => `${model.name} is stored in ${log.directory}, not in ${path}`)
    // Skip the comparison if retention or producer expiration could change the state during the move.
    if (config.isDeleted || plan.config.producerIdExpirationMs < SHORT_EXPIRATION_MS) return
    // A new epoch may have been waiting behind an earlier move. It replaces a last epoch that has no records.
    const hasEpochBegun = before.leaderEpoch < model.leaderEpoch && log.leaderEpoch === model.leaderEpoch
    noteSituation('epoch-begins-during-move', hasEpochBegun)
    const describe = ({ leaderEpoch, epochs, ...rest }: typeof before) => {
      const withRecords = epochs.filter(({ startOffset }) => startOffset < rest.logEndOffset)
      return JSON.stringify(hasEpochBegun ? { ...rest, withRecords } : { ...rest, leaderEpoch, epochs })
    }
    const [was, is] = [describe(before), describe(whatMoves(log))]
    demand(is === was, () => `${model.name} is not the same after a move: ${was} before, ${is} now`)
  }

  /** Occasionally sets a preferred log directory for a log that is about to be created. */
  async prefer(run: StorageRun, model: LogModel): Promise<void> {
    if (!this.#random.chance(0.1)) return
    const path = this.#random.pick(this.#stage.plan.directories)
    const answer = await run.manager.moveLog(model, path)
    const isKnown = answer === 'no-log' || answer === 'accepted'
    demand(isKnown || hasExcuse(run, model), () => `${model.name} could not be moved to ${path}: ${answer}`)
  }
}

async function isMoving(run: StorageRun, { topicId, partition }: LogModel): Promise<boolean> {
  const directories = await run.manager.describe()
  return directories.some(({ logs }) => {
    return logs.some((each) => each.isFuture && each.topicId === topicId && each.partition === partition)
  })
}

function whatMoves(log: PartitionLog) {
  const { logStartOffset, logEndOffset, highWatermark, lastStableOffset, leaderEpoch, epochs } = log
  const producers = log
    .producers()
    .map(({ producerId, producerEpoch, batches, currentTxnFirstOffset, coordinatorEpoch }) => {
      const sequences = batches.map(({ lastSequence, lastOffset }) => [lastSequence, lastOffset])
      return { producerId, producerEpoch, sequences, currentTxnFirstOffset, coordinatorEpoch }
    })
    .sort((left, right) => left.producerId - right.producerId)
  const offsets = { logStartOffset, logEndOffset, highWatermark, lastStableOffset, leaderEpoch }
  return { ...offsets, epochs: structuredClone(epochs), producers }
}
