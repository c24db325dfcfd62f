import { BadRecordError } from '@ottla/client'
import { expect, test } from 'vitest'
import { defineSink, defineTransform } from '../../define/define.ts'
import { clusterSettings, type SimulatedConnect, simulateConnect } from '../../testing/simulated-connect.ts'

/** Starts a sink whose transform rejects `bad`, while its target keeps the records before and after it uncommitted. */
async function run({ client, start, eventually, values }: SimulatedConnect, trouble: 'fails' | 'hangs') {
  const target = { isDown: true, written: [] as unknown[] }
  const sink = defineSink({
    name: 'Own',
    settings: {},
    start: () => ({
      put: async (records) => {
        if (target.isDown && records.length > 0 && trouble === 'hangs') await new Promise(() => {})
        if (target.isDown && records.length > 0) throw new Error('HTTP 500')
        target.written.push(...records.map(({ value }) => value))
      },
    }),
  })
  const check = defineTransform({
    name: 'Check',
    settings: {},
    start: () => ({
      transform: ({ value }) => {
        if (String(value).startsWith('bad')) throw new BadRecordError('no such customer')
        return {}
      },
    }),
  })
  const produce = (...values: string[]) =>
    client.produce(
      'in',
      values.map((value) => ({ value, timestampMs: 1 })),
    )
  await produce('a', 'bad', 'c')
  const join = (name: string) =>
    start(name, [sink, check], { ...clusterSettings('g'), 'scheduled.rebalance.max.delay.ms': '0' })
  const worker = await join('a')
  await worker.herder.putConnector('s', {
    'connector.class': 'Own',
    defaults: 'safe-v2',
    topics: 'in',
    transforms: 'check',
    'transforms.check.type': 'Check',
    'task.on.gap': 'continue',
    'errors.deadletterqueue.topic.name': 'dead',
  })
  await eventually(async () => expect(await values('dead')).toEqual(['bad']))
  const recover = async () => {
    target.isDown = false
    await eventually(() => expect(target.written).toEqual(['a', 'c']))
  }
  return { worker, join, produce, recover }
}

test.for(['fails', 'hangs'] as const)(
  'writes a dead letter once if its worker is replaced while the target %s',
  (trouble) =>
    simulateConnect(async (simulated) => {
      const { worker, join, recover } = await run(simulated, trouble)
      await worker.stop()
      const { herder } = await join('b')
      await recover()
      expect(await simulated.values('dead')).toEqual(['bad'])
      await simulated.eventually(() => expect(herder.parts.notes.all('dead-letters', 's').size).toBe(0))
    }),
)

test('writes the dead letter again if its topic was deleted', () =>
  simulateConnect(async (simulated) => {
    const { worker, join, recover } = await run(simulated, 'fails')
    await worker.stop()
    await simulated.client.admin.topics.delete(['dead'])
    await join('b')
    await recover()
    await simulated.eventually(async () => expect(await simulated.values('dead')).toEqual(['bad']))
  }))

test('writes the dead letter of another record at the same offset', () =>
  simulateConnect(async (simulated) => {
    const { worker, join, produce, recover } = await run(simulated, 'fails')
    await worker.stop()
    await simulated.client.admin.topics.delete(['in'])
    await simulated.client.admin.topics.create([{ name: 'in', partitions: 1 }])
    await produce('a', 'bad too', 'c')
    await join('b')
    await recover()
    expect(await simulated.values('dead')).toEqual(['bad', 'bad too'])
  }))
