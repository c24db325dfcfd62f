import { World } from '@ottla/platform/simulated'
import { errorCodes, KafkaError } from '@ottla/protocol'
import { shareGroupHeartbeatApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import type { CoordinatorLink } from './group-protocol.ts'
import { HeartbeatLoop } from './heartbeat-loop.ts'

const LEAVE = { memberEpoch: -1 }

/**
 * A heartbeat loop for tests. Its coordinator is found once `lookup` has resolved, and the test decides when the
 * coordinator responds.
 */
function setUp(lookup: Promise<void> = Promise.resolve()) {
  const world = new World(1)
  const { clock } = world.node('member').platform
  const events: string[] = []
  const pending: ((response: object) => void)[] = []
  const link = {
    async send(_api: unknown, request: (version: number) => { memberEpoch: number }) {
      await lookup
      events.push(request(1).memberEpoch < 0 ? 'leave' : 'beat')
      return new Promise((resolve) => pending.push(resolve))
    },
    forget: () => void events.push('forget'),
  } as unknown as CoordinatorLink
  const loop = new HeartbeatLoop({
    cluster: { clock, backoff: { backoffMs: 700 }, logger: undefined },
    link,
    groupId: 'g',
    api: shareGroupHeartbeatApi,
    onFailed: (error) => events.push(`failed ${(error as KafkaError).errorName}`),
    beat: (): Promise<number | undefined> =>
      loop.send(
        () => ({ memberEpoch: 0 }),
        (response) => {
          if (response.errorCode !== 0) throw KafkaError.fromCode(response.errorCode)
          events.push('accepted')
          loop.renewSession(10_000, () => events.push('expired'))
          return loop.intervalMs
        },
      ),
  })
  /** Returns the events since the last call. */
  const after = async (ms: number) => {
    await world.advance(ms)
    return events.splice(0)
  }
  const respond = (errorCode = 0, heartbeatIntervalMs = 1_000) => {
    pending.shift()!({ errorCode, heartbeatIntervalMs })
    return after(1)
  }
  loop.start()
  return { loop, after, respond }
}

it('sends one heartbeat at a time, at the interval of the coordinator', async () => {
  const { loop, after, respond } = setUp()
  loop.beatNow()
  loop.beatNow()
  expect(await after(5_000)).toEqual(['beat'])
  expect(await respond()).toEqual(['accepted', 'beat'])
  expect(await respond()).toEqual(['accepted'])
  expect([await after(900), await after(200)]).toEqual([[], ['beat']])
})

it('does not spin if the coordinator sends no interval', async () => {
  const { after, respond } = setUp()
  await after(1)
  expect(await respond(0, 0)).toEqual(['accepted'])
  expect([await after(2_900), await after(200)]).toEqual([[], ['beat']])
})

it("retries after the client's backoff, and looks for the coordinator only if it may have moved", async () => {
  const { loop, after, respond } = setUp()
  await after(1)
  expect(await respond(errorCodes.NOT_COORDINATOR)).toEqual(['forget'])
  expect([await after(600), await after(200)]).toEqual([[], ['beat']])
  expect(await respond(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)).toEqual([])
  expect(await after(1_100)).toEqual(['beat'])
  expect(loop.isRetrying).toBe(true)
  await respond()
  expect(loop.isRetrying).toBe(false)
})

it('counts the session from the time at which the heartbeat was sent', async () => {
  const { after, respond } = setUp()
  await after(4_000)
  await respond()
  expect([await after(5_900), await after(200)]).toEqual([['beat'], ['expired']])
})

it('stops its timers after a fatal error, and still leaves the group', async () => {
  const { loop, after, respond } = setUp()
  await after(1)
  await respond()
  await after(1_000)
  expect(await respond(errorCodes.GROUP_AUTHORIZATION_FAILED)).toEqual(['failed GROUP_AUTHORIZATION_FAILED'])
  expect(await after(20_000)).toEqual([])
  void loop.leave(LEAVE)
  expect(await after(1)).toEqual(['leave'])
})

it('sends nothing if it leaves before the coordinator is found', async () => {
  let found = () => {}
  const { loop, after } = setUp(new Promise((resolve) => (found = resolve)))
  await loop.leave(LEAVE)
  found()
  expect(await after(5_000)).toEqual([])
})

it('sends the leave to the new coordinator, three times at most', async () => {
  const { loop, after, respond } = setUp()
  await after(1)
  await respond()
  const leaving = loop.leave(LEAVE)
  expect(await after(1)).toEqual(['leave'])
  expect(await respond(errorCodes.NOT_COORDINATOR)).toEqual(['forget', 'leave'])
  expect(await respond(errorCodes.NOT_COORDINATOR)).toEqual(['forget', 'leave'])
  expect(await respond(errorCodes.NOT_COORDINATOR)).toEqual([])
  await leaving
})

it('leaves without waiting for its first response, ignores that response, and rejoins after the leave', async () => {
  const { loop, after, respond } = setUp()
  await after(1)
  void loop.leave(LEAVE)
  loop.start()
  expect(await after(1)).toEqual(['leave'])
  expect(await respond()).toEqual([])
  expect(await respond()).toEqual(['beat'])
  expect(await respond()).toEqual(['accepted'])
})

it('delays the leave until earlier work has ended', async () => {
  const { loop, after, respond } = setUp()
  await after(1)
  await respond()
  let end = () => {}
  void loop.leave(LEAVE, new Promise((resolve) => (end = resolve)))
  expect(await after(20_000)).toEqual([])
  end()
  expect(await after(1)).toEqual(['leave'])
})

it('does not repeat a leave that the coordinator has rejected for good', async () => {
  const { loop, after, respond } = setUp()
  await after(1)
  await respond()
  void loop.leave(LEAVE)
  void loop.leave(LEAVE)
  expect(await after(1)).toEqual(['leave'])
  expect(await respond(errorCodes.UNKNOWN_MEMBER_ID)).toEqual([])
})
