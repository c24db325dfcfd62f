import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { ConnectionError } from '../connection/connection-error.ts'
import { SilenceWatch } from './silence-watch.ts'

it('reports an unreachable cluster once, and not while a broker responds', async () => {
  const world = new World(1)
  await world.run(async () => {
    const { clock } = world.node('program').platform
    let lastAnswerMs = 0
    let isThere = true
    let askedCount = 0
    const errors: Error[] = []
    const watch = new SilenceWatch({
      clock,
      limitMs: 1_000,
      lastAnswerMs: () => lastAnswerMs,
      onSilent: (error) => errors.push(error),
      async ask() {
        askedCount += 1
        if (!isThere) throw new ConnectionError('unreachable', 'no way')
      },
    })
    watch.start()
    for (let count = 0; count < 5; count += 1) {
      await world.sleep(600)
      lastAnswerMs = clock.monotonicMs()
    }
    expect(askedCount).toBe(0)
    // An idle period without requests is not an outage.
    await world.sleep(2_500)
    expect([askedCount, errors]).toEqual([2, []])
    isThere = false
    await world.sleep(5_000)
    expect(errors.map(({ message }) => message)).toEqual(['no way'])
    watch.start()
    watch.stop()
    await world.sleep(5_000)
    expect(errors).toHaveLength(1)
  })
})
