import type { SimulatedNode, World } from '@ottla/platform/simulated'
import type { LogManager, PartitionLog } from '@ottla/storage'
import type { LogModel } from '../../checkers/log/log-model.ts'
import type { StoragePlan } from './plan.ts'
import type { WatchedPool } from './watched-pool.ts'

/** One incarnation of the process. */
export interface StorageRun {
  readonly manager: LogManager
  readonly pool: WatchedPool
  /** The disk faults injected so far in this incarnation. */
  readonly troubles: Set<'full' | 'io' | 'sync'>
  /** Whether buffer accounting is unreliable, because an append that fails after writing releases its memory later. */
  isMemoryUnknown: boolean
  /** Whether the logs are being closed. */
  isStopping: boolean
  isOver: boolean
  /** Operations in flight. */
  readonly running: Set<Promise<void>>
}

/** The state shared by all parts of a run. */
export interface Stage {
  readonly world: World
  readonly node: SimulatedNode
  readonly plan: StoragePlan
  readonly models: LogModel[]
  readonly counts: Record<'operations' | 'acknowledged' | 'refused' | 'read' | 'lives' | 'crashes', number>
  /** IDs of permanently deleted topics. */
  readonly gone: Set<string>
  /** IDs of deleted topics that may still have a copy in a failed log directory. */
  readonly stray: Set<string>
  run: StorageRun | undefined
  fail(error: unknown): void
}

export function logOf(run: StorageRun, model: LogModel): PartitionLog | undefined {
  return run.manager.get(model.topicId, model.partition)
}

/** Whether a storage error from this log is acceptable now. */
export function hasExcuse(run: StorageRun, model: LogModel): boolean {
  return run.troubles.size > 0 || run.isStopping || run.isOver || model.state === 'deleting'
}

/** Logs a message for replays with `--log debug`. */
export function tell(stage: Stage, message: string, model: LogModel | undefined, fields: object = {}): void {
  const { log } = stage.world
  if (!log.isEnabled('debug')) return
  log.add({ node: 'sim', level: 'debug', message, fields: { log: model?.name, ...fields } })
}
