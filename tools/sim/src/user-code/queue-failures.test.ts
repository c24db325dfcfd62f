// @module-tag sim
/** What the jobs that fail mean for the others. */
import { type Client, type ShareRecord, succeeded } from '@ottla/client'
import { expect, it } from 'vitest'
import { play, type Stage } from '../client/stage.ts'
import { idOf } from './callers.ts'

const range = (count: number) => [...Array(count).keys()]
const write = (client: Client, ids: number[]) =>
  client.produce(
    'b',
    ids.map((id) => ({ value: String(id), partition: 0 })),
  )
const refused = Object.assign(new Error('connect'), { code: 'ECONNREFUSED' })

async function configure(client: Client, settings: Record<string, string> = {}) {
  const all = Object.entries({ 'share.auto.offset.reset': 'earliest', ...settings })
  const changes = all.map(([name, value]) => ({ name, value, operation: 'set' as const }))
  succeeded(await client.admin.configs.alter([{ resource: { type: 'group', name: 'g' }, changes }]))
}

function join(stage: Stage, options = {}) {
  return stage.client({ defaults: 'safe-v2' }).shareConsumer({ groupId: 'g', topics: ['b'], ...options })
}

it.each([1, 5])("runs the other jobs while one customer's server is away, with a concurrency of %i", (concurrency) =>
  play(async (stage, client) => {
    await configure(client)
    await write(client, range(300))
    const { world } = stage
    const isOfCustomer = (id: number) => id < 60 || id % 3 === 0
    const done = new Map<number, number>()
    let [isAway, running, runningMax, failureCount] = [true, 0, 0, 0]
    const eachRecord = async (record: ShareRecord) => {
      runningMax = Math.max(runningMax, ++running)
      await world.sleep(50)
      running -= 1
      if (isAway && isOfCustomer(idOf(record)) && ++failureCount) throw refused
      done.set(idOf(record), record.deliveryCount)
    }
    const worker = join(stage)
    void worker.run({ concurrency, eachRecord, onFailure: 'retry' })
    await world.sleep(40_000)
    expect(new Set(done.keys())).toEqual(new Set(range(300).filter((id) => !isOfCustomer(id))))
    expect(worker.health()).toMatchObject({ reason: 'outage' })

    failureCount = 0
    await world.sleep(60_000)
    expect(failureCount).toBeLessThanOrEqual(60)
    isAway = false
    await world.sleep(20_000)
    expect([done.size, new Set(done.values()), runningMax]).toEqual([300, new Set([1]), concurrency])
    expect(worker.health().state).toBe('working')
  }),
)

it('probes an outage of all jobs with a limited number of them', () =>
  play(async (stage, client) => {
    await configure(client)
    await write(client, range(300))
    const called = new Set<number>()
    const eachRecord = async (record: ShareRecord) => {
      called.add(idOf(record))
      throw refused
    }
    void join(stage).run({ concurrency: 5, eachRecord, onFailure: 'retry' })
    await stage.until(() => called.size > 0)
    await stage.world.sleep(2_500)
    expect(called.size).toBe(5)
    await stage.world.sleep(60_000)
    expect(called.size).toBeGreaterThan(150)
    expect(called.size).toBeLessThanOrEqual(166)
  }))

it.each([refused, new Error('HTTP 500')])('shares the jobs that it has kept during an outage of %s', (error) =>
  play(async (stage, client) => {
    await configure(client)
    await write(client, range(60))
    const { world } = stage
    let isAway = true
    const counts = [0, 0]
    const work = (index: number) =>
      join(stage).run({
        onFailure: 'retry',
        async eachRecord({ deliveryCount }) {
          await world.sleep(isAway ? 5 : 10_000)
          if (isAway) throw error
          counts[index]! += deliveryCount
        },
      })
    void work(0)
    await world.sleep(150_000)
    void work(1)
    await world.sleep(10_000)
    isAway = false
    await world.sleep(420_000)
    expect(counts[0]! + counts[1]!).toBe(60)
    expect(counts[1]).toBeGreaterThan(25)
  }),
)

it('gives a worker that holds a job its share of the others, so that the job spends its attempts', () =>
  play(async (stage, client) => {
    await configure(client)
    let deliveryCountMax = 0
    const eachRecord = async (record: ShareRecord) => {
      await stage.world.sleep(5)
      if (idOf(record) > 0) return
      deliveryCountMax = Math.max(deliveryCountMax, record.deliveryCount)
      throw new Error('HTTP 400')
    }
    for (const _ of range(2))
      void join(stage, { fetchMaxWaitMs: 5000, retry: { backoffMs: 0 } }).run({
        concurrency: 5,
        eachRecord,
        onFailure: 'retry',
      })
    await stage.world.sleep(20_000)
    for (const id of range(30)) {
      await write(client, [id])
      await stage.world.sleep(1000)
    }
    expect(deliveryCountMax).toBe(5)
  }))

it.each([
  [{ needsEvidence: false, isTransient: () => false }, new Error('HTTP 400')],
  [{ needsEvidence: false }, Object.assign(new Error('connect'), refused, { isTransient: false })],
  [{ waitsForOutages: false }, refused],
])("keeps the queue's attempts and backoff with an onFailure of %j", (onFailure, error) =>
  play(async (stage, client) => {
    await configure(client, { 'share.delivery.count.limit': '3' })
    await write(client, [0])
    const times: number[] = []
    const eachRecord = () => {
      times.push(stage.world.nowMs)
      throw error
    }
    void join(stage, { retry: { backoffMs: 20_000, multiplier: 1 } }).run({ eachRecord, onFailure })
    await stage.world.sleep(200_000)
    expect(times.map((ms, index) => index === 0 || ms - times[index - 1]! >= 16_000)).toEqual([true, true, true])
  }),
)

it("calls a held job again only after the consumer's backoff while no other job succeeds", () =>
  play(async (stage, client) => {
    await configure(client)
    await write(client, [0])
    let callCount = 0
    const eachRecord = () => {
      callCount += 1
      throw new Error('HTTP 400')
    }
    void join(stage, { retry: { backoffMs: 20_000 } }).run({ eachRecord, onFailure: 'retry' })
    await stage.until(() => callCount > 0)
    await stage.world.sleep(30_000)
    expect(callCount).toBe(2)
  }))

it('does not let a job that crashes its worker use up the last attempts of its neighbours', () =>
  play(async (stage, client) => {
    await configure(client)
    await write(client, range(4))
    const done = new Set<number>()
    for (const _ of range(7)) {
      const worker = stage.client({ defaults: 'safe-v2' })
      let hasCrashed = false
      void worker.shareConsumer({ groupId: 'g', topics: ['b'] }).run({
        concurrency: 5,
        onFailure: 'retry',
        async eachRecord(record) {
          await stage.world.sleep(idOf(record) === 1 ? 2000 : 5000)
          if (idOf(record) === 1) {
            hasCrashed = true
            await worker.close({ timeoutMs: 0 })
          } else if (!hasCrashed) done.add(idOf(record))
        },
      })
      await stage.world.sleep(40_000)
      await worker.close()
    }
    expect(done).toEqual(new Set([0, 2, 3]))
  }))
