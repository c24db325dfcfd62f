import { expect, test } from 'vitest'
import { defineSink } from '../../define/define.ts'
import { countingSource } from '../../testing/counting-source.ts'
import { clusterSettings, type SimulatedConnect, simulateConnect } from '../../testing/simulated-connect.ts'
import type { RunningWorker } from '../start-worker.ts'

const NAMES = ['a', 'b', 'c']
const COUNT = 150
const expected = [0, 1, 2].flatMap((task) => Array.from({ length: COUNT }, (_, index) => `${task}:${index + 1}`)).sort()
/** Set CONNECT_SEEDS=100 to run more seeds. */
const seeds = Array.from({ length: Number(process.env.CONNECT_SEEDS ?? 2) }, (_, index) => index + 1)

/** A sink that loses whatever it has not flushed. */
function bufferingSink(flushed: Set<unknown>) {
  const start = () => {
    const buffer: unknown[] = []
    return {
      put: (records: readonly { value: unknown }[]) => void buffer.push(...records.map(({ value }) => value)),
      flush: () => {
        for (const value of buffer.splice(0)) flushed.add(value)
      },
    }
  }
  return defineSink({ name: 'Buffering', version: '1', settings: {}, tasks: () => [{}, {}], start })
}

async function harm({ world, broker }: SimulatedConnect, join: (name: string) => Promise<unknown>): Promise<void> {
  const { random } = world.node('test').platform
  const node = world.node(NAMES[random.integer(NAMES.length)]!)
  const faults = [
    [() => node.kill(), () => join(node.name)],
    [() => node.pause(), () => node.resume()],
    [() => world.network.isolate(node.name), () => world.network.heal()],
    [() => broker.kill(), () => broker.start()],
  ] as const
  const [begin, end] = faults[random.integer(faults.length)]!
  await world.sleep(random.integer(2) * random.integer(2_000) + random.integer(50))
  begin()
  await world.sleep(random.integer(12_000))
  await end()
}

test.each(seeds)(
  'after random faults, each job runs once and each record has arrived: seed %i',
  { tags: 'slow' },
  (seed) =>
    simulateConnect(async (simulated) => {
      const isExactlyOnce = seed % 2 === 0
      const flushed = new Set<unknown>()
      const plugins = [countingSource().plugin, bufferingSink(flushed)]
      const settings = {
        ...clusterSettings('g'),
        'session.timeout.ms': '6000',
        'scheduled.rebalance.max.delay.ms': '2000',
        'exactly.once.source.support': isExactlyOnce ? 'enabled' : 'disabled',
      }
      const workers = new Map<string, RunningWorker>()
      const join = async (name: string) => workers.set(name, await simulated.start(name, plugins, settings))
      for (const name of NAMES) await join(name)
      const { herder } = workers.get('a')!
      await herder.putConnector('x', { 'connector.class': 'Counting', 'tasks.max': '3', count: String(COUNT) })
      await herder.putConnector('y', { 'connector.class': 'Buffering', 'tasks.max': '2', topics: 'x' })
      for (let round = 0; round < 5; round += 1) await harm(simulated, join)
      await simulated.eventually(async () => {
        const running = [...workers].flatMap(([name, worker]) =>
          [...worker.herder.supervisor.runs.keys()].map((job) => `${job} RUNNING ${name} null`),
        )
        const reported = [...workers.get('a')!.herder.parts.statuses.statuses].map(
          ([job, { state, worker_id, trace }]) => `${job} ${state} ${worker_id} ${trace}`,
        )
        expect(reported.sort()).toEqual(running.sort())
        expect([running.length, flushed.size]).toEqual([7, expected.length])
        const written = await simulated.values('x')
        expect((isExactlyOnce ? written : [...new Set(written)]).sort()).toEqual(expected)
      })
    }, seed),
)
