import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { BrokerProbe } from './broker-probe.ts'

it.each(['hang', 'fail'])(
  'reports a broker whose requests %s within eight seconds, until it responds',
  async (fault) => {
    const world = new World(1)
    const waiting: (() => void)[] = []
    const reports: number[][] = []
    let isBroken = false
    const probe: BrokerProbe = new BrokerProbe({
      clock: world.node('console').platform.clock,
      listBrokers: () => [1, 2],
      ping: (id) =>
        new Promise<void>((resolve, reject) => {
          if (id === 1 || !isBroken) resolve()
          else if (fault === 'fail') reject(new Error('connection refused'))
          else waiting.push(resolve)
        }),
      onChange: () => reports.push(probe.silent.map(({ id }) => id)),
    })
    probe.start()
    await world.advance(20_001)
    isBroken = true
    await world.advance(5_000)
    expect(reports).toEqual([])
    await world.advance(3_000)
    expect(reports).toEqual([[2]])
    expect(waiting.length).toBeLessThanOrEqual(1)
    // A page is reloaded.
    probe.stopSoon()
    await world.advance(4_000)
    probe.start()
    await world.advance(60_000)
    expect([reports, probe.silent.map(({ id }) => id)]).toEqual([[[2]], [2]])
    isBroken = false
    for (const respond of waiting) respond()
    await world.advance(2_000)
    expect(reports).toEqual([[2], []])
    probe.stopSoon()
    await world.advance(32_000)
    isBroken = true
    await world.advance(20_000)
    expect(reports).toEqual([[2], []])
  },
)
