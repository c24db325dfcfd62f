import { expect, test } from 'vitest'
import { defineSink, defineTransform } from '../define/define.ts'
import { simulateConnect } from '../testing/simulated-connect.ts'

test.for(['sink', 'transform'])('replaces a %s whose stop never returns after an outage', (culprit) =>
  simulateConnect(async ({ client, start, eventually }) => {
    const written: unknown[] = []
    let startCount = 0
    /** The first connection of the culprit is dead. */
    const connect = (name: string) => {
      const isDead = name === culprit && ++startCount === 1
      const use = () => {
        if (isDead) throw new Error('the connection is dead')
        return {}
      }
      return { use, stop: () => (isDead ? new Promise<void>(() => {}) : undefined) }
    }
    const sink = defineSink({
      name: 'Own',
      settings: {},
      start: () => {
        const { use, stop } = connect('sink')
        return { stop, flush: () => {}, put: (records) => void (use() && written.push(...records)) }
      },
    })
    const transform = defineTransform({
      name: 'Check',
      settings: {},
      start: () => {
        const { use, stop } = connect('transform')
        return { stop, transform: use }
      },
    })
    await client.produce('in', [{ value: 'a' }])
    const { herder } = await start('worker', [sink, transform])
    const chain = { transforms: 'check', 'transforms.check.type': 'Check' }
    await herder.putConnector('s', { 'connector.class': 'Own', defaults: 'safe-v2', topics: 'in', ...chain })
    await eventually(() => expect(written).toHaveLength(1))
  }),
)
