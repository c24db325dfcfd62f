import { ConnectError, RetriableError } from '@ottla/connect-data'
import { expect, test } from 'vitest'
import { defineSink, defineTransform } from '../define/define.ts'
import { type SimulatedConnect, simulateConnect } from '../testing/simulated-connect.ts'

const VALUES = [...'abcdef']

/** Runs a sink behind a transform whose connection stays broken once a call has failed. */
async function run({ client, start, world }: SimulatedConnect, before: (value: unknown) => unknown) {
  const state = { startError: undefined as Error | undefined, startCount: 0, openCount: 0, seen: [] as unknown[] }
  const lookup = defineTransform({
    name: 'Lookup',
    settings: {},
    concurrency: 3,
    start: () => {
      if (state.startError) throw state.startError
      state.startCount += 1
      state.openCount += 1
      let failure: unknown
      return {
        stop: () => void state.openCount--,
        async transform({ value }) {
          await world.sleep(10)
          if (failure) throw failure
          try {
            await before(value)
          } catch (error) {
            if (!(error instanceof RetriableError)) failure = error
            throw error
          }
          return {}
        },
      }
    },
  })
  const sink = defineSink({
    name: 'Sink',
    settings: {},
    start: () => ({ put: (records) => void state.seen.push(...records.map(({ value }) => value)) }),
  })
  const send = (values: readonly string[]) =>
    client.produce(
      'in',
      values.map((value) => ({ value })),
    )
  await send(VALUES)
  const { herder } = await start('worker', [sink, lookup])
  await herder.putConnector('s', {
    'connector.class': 'Sink',
    topics: 'in',
    defaults: 'safe-v2',
    'errors.deadletterqueue.topic.name': 'dead',
    transforms: 'lookup',
    'transforms.lookup.type': 'Lookup',
  })
  return { state, herder, send, task: () => herder.withHealth(herder.status('s')!).tasks[0] }
}

test.each([
  ['a new connection after an unknown error', new Error('CONNECTION_CLOSED'), true],
  ['the same connection after a RetriableError', new RetriableError('busy'), false],
])('a transform gets %s', (_name, error, isReplaced) =>
  simulateConnect(async (simulated) => {
    let isDown = true
    const { state, herder } = await run(simulated, () => isDown && Promise.reject(error))
    await simulated.world.sleep(10_000)
    state.startError = new Error('cannot connect')
    await simulated.world.sleep(30_000)
    isDown = false
    state.startError = undefined
    await simulated.eventually(() => expect(state.seen).toEqual(VALUES))
    await herder.stop()
    expect([state.startCount > 1, state.openCount, await simulated.values('dead')]).toEqual([isReplaced, 0, []])
  }),
)

test("an error of a transform's new start makes no dead letter", () =>
  simulateConnect(async (simulated) => {
    const { state, task } = await run(simulated, () => Promise.reject(new Error('CONNECTION_CLOSED')))
    await simulated.world.sleep(10_000)
    state.startError = new ConnectError('no such bucket')
    await simulated.eventually(() => expect(task()?.trace).toContain('no such bucket'))
    await simulated.eventually(() => expect(task()?.state).toBe('FAILED'))
    expect([state.openCount, await simulated.values('dead')]).toEqual([0, []])
  }))

test('the status names the one record at which a transform waits', () =>
  simulateConnect(async (simulated) => {
    const { task } = await run(simulated, (value) => value === 'f' && Promise.reject(new TypeError('a bug')))
    await simulated.eventually(() => expect(task()?.trace).toContain('failed at in-0, offset 5: a bug'))
  }))

test('the status blames a hanging transform, although other records are queued', () =>
  simulateConnect(async (simulated) => {
    const { task, send } = await run(simulated, () => new Promise(() => {}))
    await simulated.world.sleep(5_000)
    await send(['g'])
    await simulated.world.sleep(40_000)
    expect(task()?.health).toMatchObject({ reason: 'the call of a converter or transform has not returned' })
  }))
