import { ConnectError } from '@ottla/connect-data'
import type { SinkPlugin } from '../../define/connector.ts'
import { type CheckOptions, type CheckReport, runScenarios } from './run-scenarios.ts'
import { SinkDriver, type SinkSystem, SinkTopic, type SinkTrial } from './sink-driver.ts'
import { causeOf, NotApplicable, Problem } from './trial.ts'

const scenarios = {
  async 'start and stop'(trial: SinkTrial) {
    const topic = new SinkTopic(trial)
    const idle = await SinkDriver.start(trial, topic)
    await idle.put()
    await idle.stop()
    for (let life = 0; life < 2; life += 1) await finish(await opened(trial, topic), topic)
  },

  async rebalance(trial: SinkTrial) {
    const topic = new SinkTopic(trial)
    const first = await SinkDriver.start(trial, topic, { tasksMax: 2 })
    const second = await SinkDriver.start(trial, topic, { tasksMax: 2, taskId: 1 })
    await first.open()
    topic.append()
    await first.put()
    await first.close([1])
    await second.open([1])
    topic.append()
    await first.drain()
    await second.drain()
    topic.append()
    await second.put()
    await second.close([1], { isLost: true })
    await first.open([1])
    await second.stop()
    await finish(first, topic)
  },

  async redelivery(trial: SinkTrial) {
    const { topic, task } = await startWithRecords(trial)
    topic.append()
    await task.put()
    task.rewind()
    await finish(task, topic)
  },

  async retry(trial: SinkTrial) {
    const { topic, task } = await startWithRecords(trial)
    topic.append()
    await trial.duringOutage(async () => {
      await task.put().catch((error: unknown) => {
        throw causeOf(error) === undefined
          ? error
          : new Problem(`${(error as Error).message}. An outage should be a RetriableError, or the task fails`)
      })
      await task.flushOrRewind()
    })
    await finish(task, topic)
  },

  async tombstones(trial: SinkTrial) {
    const { topic, task } = await startWithRecords(trial)
    topic.appendTombstone()
    await finish(task, topic).catch(allowRejection)
  },

  async 'schema change'(trial: SinkTrial) {
    const { topic, task } = await startWithRecords(trial)
    // A single put contains records with the old schema, then the new one, then the old one again.
    topic.append()
    topic.append({ isChanged: true })
    await finish(task, topic).catch(allowRejection)
  },

  async crash(trial: SinkTrial) {
    const { topic, task } = await startWithRecords(trial)
    topic.append()
    await task.put()
    await task.cutOff()
    await finish(await opened(trial, topic), topic)
  },
}

/** The name of a scenario that `checkSink` runs. */
export type SinkScenario = 'settings' | keyof typeof scenarios

/**
 * Tests a sink connector against the situations that a worker can put it in (rebalances, redelivery, outages,
 * tombstones, schema changes and crashes), and reports its mistakes. It needs no broker.
 *
 * @example
 * ```ts
 * import type { SinkPlugin } from '@ottla/connect'
 * import { checkSink } from '@ottla/connect/testing'
 * import { expect, test } from 'vitest'
 *
 * declare const mySink: SinkPlugin
 * declare function createTable(): Promise<{ name: string; ids(): Promise<number[]> }>
 *
 * test('the sink loses no records', async () => {
 *   const { problems } = await checkSink(mySink, {
 *     prepare: async () => {
 *       const table = await createTable()
 *       return { properties: { table: table.name }, written: () => table.ids() }
 *     },
 *   })
 *   expect(problems).toEqual([])
 * })
 * ```
 */
export function checkSink(plugin: SinkPlugin, options: CheckOptions<SinkSystem, SinkScenario>): Promise<CheckReport> {
  return runScenarios(plugin, scenarios, options)
}

async function opened(trial: SinkTrial, topic: SinkTopic): Promise<SinkDriver> {
  const task = await SinkDriver.start(trial, topic)
  await task.open()
  return task
}

/** Starts a task and has it write and commit some records. */
async function startWithRecords(trial: SinkTrial) {
  const topic = new SinkTopic(trial)
  const task = await opened(trial, topic)
  topic.append()
  await task.drain()
  return { topic, task }
}

async function finish(task: SinkDriver, topic: SinkTopic): Promise<void> {
  topic.append()
  await task.drain()
  await task.stop()
}

/**
 * Skips the scenario if the sink rejected the records deliberately, with a ConnectError. Any other error is a problem.
 */
function allowRejection(error: unknown): never {
  const cause = causeOf(error)
  if (cause instanceof ConnectError) throw new NotApplicable(`the sink rejects them: ${cause.message}`)
  if (cause === undefined) throw error
  throw new Problem(`${(error as Error).message}. Handle such records, or reject them with a DataError`)
}
