// @ts-nocheck
import { expect, test, vi } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'
import { createStubContext, settle } from '../../testing/stub-context.ts'
import { createPushId, LeftoverSweeper, removeApplication } from './leftovers.ts'

const PREFIX = '_confluent-ksql-default_'

test('the id of a push query has a short, valid name and digits of fixed width', () => {
  const context = createStubContext({}, { random: { float: () => 0.0001234 } })
  expect(createPushId(context, `a-${'b'.repeat(70)}`)).toBe(`transient_a_${'b'.repeat(62)}_0000001000000000123`)
})

test.each([undefined, 'degraded'])('a sweep removes only what no query uses (problem: %s)', (problem) =>
  SimulatedService.run(async (sql) => {
    const { client, world } = sql
    const push = (name, ageMs) => `transient_${name}_${String(client.clock.now() - ageMs).padStart(13, '0')}000000`
    const running = push('RUNNING', 31_000)
    const kept = [running, push('YOUNG', 25_000), 'query_Q_10']
    const ids = [...kept, 'query_Q_1', push('OLD', 31_000)]
    for (const id of ids) await client.admin.groups.commit(PREFIX + id, [{ topic: 's', partition: 0, offset: 0 }])
    const { settings, logger } = createStubContext({ 'ksql.transient.query.cleanup.service.period.seconds': '60' })
    const state = { catalog: { queries: new Map() }, endedQueryIds: new Set(['Q_1']) }
    const commands = { state, catchUp: async () => Object.assign(state, { problem }) }
    const sweeper = new LeftoverSweeper(
      { client, settings, logger, disk: world.node('two').restart().disk },
      commands,
      (id) => id === running,
    )
    sweeper.start(() => {})
    await world.sleep(10_000)
    await sweeper.stop()
    expect(new Set((await client.admin.groups.list()).map(({ groupId }) => groupId.slice(PREFIX.length)))).toEqual(
      new Set(problem ? [...kept, 'query_Q_1'] : kept),
    )
  }),
)

test.each([true, false])('sweeps repeat after a failure, until a stop (during a sweep: %s)', async (isSweeping) => {
  const failing = { list: () => Promise.reject(new Error('down')) }
  const context = createStubContext(
    { 'ksql.transient.query.cleanup.service.period.seconds': '2' },
    { admin: { groups: failing, topics: failing } },
  )
  const sweeper = new LeftoverSweeper(context, {})
  const onPeriod = vi.fn()
  sweeper.start(onPeriod)
  await settle()
  context.clock.advance(1999)
  expect(onPeriod).toHaveBeenCalledTimes(1)
  context.clock.advance(1)
  if (!isSweeping) await settle()
  await sweeper.stop()
  expect([onPeriod.mock.calls.length, context.clock.timers.size]).toEqual([2, 0])
})

test('a removal is retried seven times, unless the server stops', () =>
  SimulatedService.run(async (sql) => {
    const context = { ...createStubContext(), disk: sql.world.node('two').restart().disk }
    const sleep = vi.spyOn(context.clock, 'sleep')
    // The stub has no admin client, so every attempt fails.
    expect([await removeApplication(context, 'a', AbortSignal.abort()), await removeApplication(context, 'a')]).toEqual(
      [false, false],
    )
    expect(sleep).toHaveBeenCalledTimes(7)
    expect(await removeApplication({ ...context, client: sql.client }, 'a')).toBe(true)
  }))
