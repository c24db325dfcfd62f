import { BadRecordError } from '@ottla/client'
import { expect, test } from 'vitest'
import { defineSource } from '../../define/define.ts'
import { type SimulatedConnect, simulateConnect } from '../../testing/simulated-connect.ts'

/** Runs a source whose only batch has three items, of which the second is bad. */
async function run({ start }: SimulatedConnect, handling: 'reports' | 'throws', tolerance: string) {
  const items = [1, 2, 3]
  const source = defineSource({
    name: 'Own',
    settings: {},
    start: (_settings, { reportBadItem }) => ({
      async poll() {
        const records = []
        for (const id of items.splice(0)) {
          const position = { sourcePartition: { queue: 'q' }, sourceOffset: { id } }
          const error = new BadRecordError('it is not JSON')
          if (id !== 2) records.push({ ...position, topic: 'out', value: String(id) })
          else if (handling === 'throws') throw error
          else await reportBadItem(position, error)
        }
        return records
      },
    }),
  })
  const { herder } = await start('worker', [source])
  await herder.putConnector('s', { 'connector.class': 'Own', defaults: 'safe-v2', 'errors.tolerance': tolerance })
  return () => herder.status('s')?.tasks[0]
}

test('a tolerant source skips the item that it reports, and keeps the others', () =>
  simulateConnect(async (simulated) => {
    const task = await run(simulated, 'reports', 'all')
    await simulated.world.sleep(5_000)
    expect([task()?.state, await simulated.values('out')]).toEqual(['RUNNING', ['1', '3']])
  }))

test.each([
  ['reports', 'none', /offset \{"id":2\}: it is not JSON.*errors.tolerance=all/],
  ['throws', 'all', /it is not JSON.*context.reportBadItem/],
] as const)(
  'a source that %s a bad item fails with errors.tolerance=%s, and says how to skip it',
  (handling, tolerance, trace) =>
    simulateConnect(async (simulated) => {
      const task = await run(simulated, handling, tolerance)
      await simulated.eventually(() =>
        expect(task()).toMatchObject({ state: 'FAILED', trace: expect.stringMatching(trace) }),
      )
    }),
)
