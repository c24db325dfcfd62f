import type { SourcePlugin } from '../../define/connector.ts'
import { type CheckOptions, type CheckReport, runScenarios } from './run-scenarios.ts'
import { SourceScene, type SourceSystem, type SourceTrial } from './source-scene.ts'
import { idsText, NotApplicable, Problem, repeatedIn } from './trial.ts'

const scenarios = {
  async 'start and stop'(trial: SourceTrial) {
    const source = await startWithRecords(trial)
    await finish(source, 'the task has to find items that are added while it runs')
    rejectRepeats(source, 'without any failure')
  },

  async restart(trial: SourceTrial) {
    const source = await startWithRecords(trial)
    await source.trial.stop()
    const before = new Set(source.delivered)
    await source.start()
    await finish(source, 'the task has to continue right after the offset that context.offsetOf returns')
    if (repeatedIn(source.delivered).length >= before.size)
      throw new Problem(
        'all items were read again: give records a sourcePartition and a sourceOffset, and start from context.offsetOf',
      )
    if (isExactlyOnce(trial)) rejectRepeats(source, 'after a clean stop')
  },

  async rebalance(trial: SourceTrial) {
    const source = await startWithRecords(trial, 3)
    await source.waitForAllTasks()
    rejectRepeats(source, 'with several tasks, which have to split the work')
    for (const tasksMax of [1, 2]) {
      await source.trial.stop()
      await source.start(tasksMax)
      await source.add()
      await source.drain(`with tasks.max=${tasksMax}, the tasks together have to cover all of the work`)
    }
    await source.waitForAllTasks()
    await source.trial.stop()
    if (isExactlyOnce(trial)) rejectRepeats(source, 'after the work moved between tasks')
  },

  async retry(trial: SourceTrial) {
    const source = await startWithRecords(trial)
    const fail = (isOver: () => boolean) => {
      // A poll that was already in flight may have missed the outage.
      const enough = trial.errorCount + 2
      return trial.becomes(() => trial.errorCount >= enough || isOver())
    }
    await trial.throughOutage(fail, () => finish(source, 'the task has to recover after an outage'))
    if (isExactlyOnce(trial)) rejectRepeats(source, 'after an outage')
  },

  async tombstones(trial: SourceTrial) {
    if (trial.system.remove === undefined) throw new NotApplicable('the system has no remove function')
    const source = await startWithRecords(trial)
    await trial.system.remove(1)
    if (!(await trial.becomes(() => source.tombstoneCount > 0)))
      throw new Problem('no record with a null value followed the deletion of an item')
    await finish(source)
  },

  async 'schema change'(trial: SourceTrial) {
    if (trial.system.changeSchema === undefined) throw new NotApplicable('the system has no changeSchema function')
    const source = await startWithRecords(trial)
    await trial.system.changeSchema()
    await finish(source)
  },

  async crash(trial: SourceTrial) {
    const source = await SourceScene.open(trial)
    source.acceptedMax = 2
    await source.add()
    await source.start()
    await trial.becomes(() => source.delivered.length >= 2)
    await source.trial.stop()
    source.acceptedMax = Infinity
    await source.start()
    await finish(
      source,
      'only the first two were written before the crash. An offset must not cover later records, and items may be removed only in commitRecord',
    )
    if (isExactlyOnce(trial)) rejectRepeats(source, 'after a crash')
  },
}

/** The name of a scenario that `checkSource` runs. */
export type SourceScenario = 'settings' | keyof typeof scenarios

/**
 * Tests a source connector against the situations that a worker can put it in (restarts, rebalances, outages,
 * deletions, schema changes and crashes), and reports its mistakes. It runs a worker and a broker inside the process.
 *
 * @example
 * ```ts
 * import type { SourcePlugin } from '@ottla/connect'
 * import { checkSource } from '@ottla/connect/testing'
 * import { expect, test } from 'vitest'
 *
 * declare const mySource: SourcePlugin
 * declare function createTable(): Promise<{ name: string; insert(ids: readonly number[]): Promise<void> }>
 *
 * test('the source loses no rows', async () => {
 *   const { problems } = await checkSource(mySource, {
 *     prepare: async () => {
 *       const table = await createTable()
 *       return {
 *         properties: { table: table.name },
 *         add: (ids) => table.insert(ids),
 *         idOf: ({ key }) => Number(key),
 *       }
 *     },
 *   })
 *   expect(problems).toEqual([])
 * })
 * ```
 */
export function checkSource(
  plugin: SourcePlugin,
  options: CheckOptions<SourceSystem, SourceScenario>,
): Promise<CheckReport> {
  return runScenarios(plugin, scenarios, options)
}

/** Starts the tasks and waits until they have delivered the first items. */
async function startWithRecords(trial: SourceTrial, tasksMax = 1): Promise<SourceScene> {
  const source = await SourceScene.open(trial)
  await source.add()
  await source.start(tasksMax)
  await source.drain()
  return source
}

async function finish(source: SourceScene, hint?: string): Promise<void> {
  await source.add()
  await source.drain(hint)
  await source.trial.stop()
}

/** Whether duplicate records fail the check. They always do for a source that claims exactly-once support. */
function isExactlyOnce(trial: SourceTrial): boolean {
  return trial.isExactlyOnce || trial.plugin.supportsExactlyOnce?.(trial.properties) === true
}

function rejectRepeats({ delivered }: SourceScene, when: string): void {
  const repeated = repeatedIn(delivered)
  if (repeated.length > 0) throw new Problem(`items were read more than once ${when} (${idsText(repeated)})`)
}
