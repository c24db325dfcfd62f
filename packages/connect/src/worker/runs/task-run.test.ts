import { RetriableError } from '@ottla/connect-data'
import { expect, test } from 'vitest'
import { defineSink, defineSource } from '../../define/define.ts'
import { clusterSettings, simulateConnect } from '../../testing/simulated-connect.ts'

function createPlugins() {
  const state = { isDown: false, openCount: 0 }
  const reach = async () => {
    if (state.isDown) throw new RetriableError('the database is down')
  }
  const plugins = [
    defineSource({ name: 'Reader', version: '1', settings: {}, start: () => ({ poll: () => reach().then(() => []) }) }),
    defineSink({
      name: 'Writer',
      version: '1',
      settings: {},
      start: () => ({ put: reach, open: () => void state.openCount++ }),
    }),
  ]
  return { state, plugins }
}

const sink = { 'connector.class': 'Writer', topics: 't' }

test('a sink gets its partitions back as soon as the session of its killed worker has expired', { tags: 'slow' }, () =>
  simulateConnect(async ({ world, client, start, eventually }) => {
    const { state, plugins } = createPlugins()
    await client.admin.topics.create([{ name: 't', partitions: 1 }])
    await (await start('a', plugins, clusterSettings('g'))).herder.putConnector('x', sink)
    await eventually(() => expect(state.openCount).toBe(1))
    world.node('a').kill()
    const killedAtMs = world.nowMs
    await start('a', plugins, clusterSettings('g'))
    await eventually(() => expect(state.openCount).toBe(2))
    expect(world.nowMs - killedAtMs).toBeLessThan(15_000)
  }),
)

test.for([sink, { 'connector.class': 'Reader' }])(
  'every worker reports the lag of %o during an outage',
  { tags: 'slow' },
  (config) =>
    simulateConnect(async ({ client, start, eventually }) => {
      const { state, plugins } = createPlugins()
      await client.admin.topics.create([{ name: 't', partitions: 1 }])
      const first = await start('a', plugins, clusterSettings('g'))
      await first.herder.putConnector('x', config)
      const workers = [first, await start('b', plugins, clusterSettings('g'))]
      const lags = () => workers.map(({ herder }) => herder.statusWithLag('x')?.connector.lag_ms ?? Number.NaN)
      await eventually(() => expect(Math.max(...lags())).toBeLessThan(1000))
      state.isDown = true
      await eventually(() => expect(Math.min(...lags())).toBeGreaterThan(20_000))
      expect(first.herder.status('x')?.tasks[0]).not.toHaveProperty('lag_ms')
      state.isDown = false
      await eventually(() => expect(Math.max(...lags())).toBeLessThan(1000))
    }),
)

test('a sink with topics.regex finds a new topic within seconds', { tags: 'slow' }, () =>
  simulateConnect(async ({ world, client, start }) => {
    const { state, plugins } = createPlugins()
    const { herder } = await start('a', plugins, clusterSettings('g'))
    await herder.putConnector('x', { 'connector.class': 'Writer', 'topics.regex': 'shop.*' })
    await world.sleep(5_000)
    state.openCount = 0
    await client.admin.topics.create([{ name: 'shop.orders', partitions: 1 }])
    await world.sleep(15_000)
    expect(state.openCount).toBe(1)
  }),
)
