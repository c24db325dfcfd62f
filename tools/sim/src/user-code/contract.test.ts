// @module-tag sim
import { BadRecordError, type Client, headerAsString } from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { play, readAll, type Stage } from '../client/stage.ts'
import { type ContractCaller, callers, idOf, type UserCode } from './callers.ts'
import { connectCallers } from './connect-callers.ts'

const MINUTE = 60_000
const KEY_COUNT = 20
const range = (count: number) => [...Array(count).keys()]
const sorted = (ids: Iterable<number>) => [...ids].sort((one, other) => one - other)
const refused = new TypeError('fetch failed', { cause: Object.assign(new Error('connect'), { code: 'ECONNREFUSED' }) })

/** A service that the user's code calls, and the instances that call it. */
class Scene {
  readonly stored = new Set<number>()
  readonly calls: { readonly ids: number[]; readonly atMs: number; readonly signal: AbortSignal }[] = []
  /** Returns the error of a call, or a promise for which it waits. */
  respond: (ids: number[]) => unknown = () => undefined
  readonly stage: Stage
  readonly #client: Client
  readonly #caller: ContractCaller
  #count = 0

  constructor(stage: Stage, client: Client, caller: ContractCaller) {
    this.stage = stage
    this.#client = client
    this.#caller = caller
  }

  readonly sleep = (delayMs: number) => this.stage.world.sleep(delayMs)

  start(options: Partial<UserCode> = {}) {
    const handle = async (ids: number[], signal: AbortSignal) => {
      this.calls.push({ ids, signal, atMs: this.stage.world.nowMs })
      await this.sleep(5)
      const error = await this.respond(ids)
      if (error) throw error
      for (const id of ids) this.stored.add(id)
    }
    return this.#caller.start(this.stage, { handle, onFailure: { deadLetterTopic: 'dead' }, ...options })
  }

  async write(count: number) {
    const ids = range(count).map(() => this.#count++)
    await this.#client.produce(
      'b',
      ids.map((id) => ({ key: `customer-${id % KEY_COUNT}`, value: String(id), partition: 0 })),
    )
  }

  countCommitted = () => this.#caller.countCommitted(this.#client)

  async readDead() {
    return await readAll(this.#client, 'dead', 'read-committed')
  }

  /** Waits for the end, at which exactly these records are dead letters, and all others are stored in their keys' order. */
  async expectDead(dead: number[], limitMs = 30_000) {
    for (let waitedMs = 0; (await this.countCommitted()) < this.#count && waitedMs < limitMs; waitedMs += 1_000)
      await this.sleep(1_000)
    expect(sorted((await this.readDead()).map(idOf))).toEqual(dead)
    expect(sorted(this.stored)).toEqual(range(this.#count).filter((id) => !dead.includes(id)))
    expect(await this.countCommitted()).toBe(this.#count)
    if (!this.#caller.keepsKeyOrder) return
    const byKey = (ids: number[]) => ids.toSorted((one, other) => (one % KEY_COUNT) - (other % KEY_COUNT))
    expect(byKey([...this.stored])).toEqual(byKey(sorted(this.stored)))
  }
}

describe.each([...callers, ...connectCallers])('$name', (caller) => {
  const rule = (title: string, body: (scene: Scene) => Promise<void>) =>
    it(title, () =>
      play(async (stage, client) => {
        await client.admin.createTopic({ name: 'dead', partitions: 1 })
        await caller.prepare?.(client)
        await body(new Scene(stage, client, caller))
      }),
    )

  const evidenceRule: typeof rule = (title, body) => (caller.awaitsUnknownErrors ? undefined : rule(title, body))

  rule('waits for a recognized outage without a limit, and says so', async (scene) => {
    scene.respond = () => refused
    await scene.write(60)
    const instance = scene.start()
    await scene.sleep(11 * MINUTE)
    expect(instance.health()).toMatchObject({
      state: 'waiting',
      reason: 'outage',
      message: expect.stringContaining('fetch failed'),
    })
    expect(instance.client.clock.now() - instance.health().sinceMs!).toBeGreaterThan(10 * MINUTE)
    expect(instance.client.prometheusMetrics()).toMatch(/^ottla_work_status\{kind="\w+",name="g",state="waiting"\} 1$/m)
    scene.respond = () => undefined
    await scene.expectDead([])
    expect(instance.health()).toMatchObject({ state: 'working', status: 'working', message: 'working' })
  })

  rule('honours Retry-After', async (scene) => {
    const response = new Response(null, { status: 429, headers: { 'Retry-After': '40' } })
    scene.respond = () => scene.calls.length === 1 && Object.assign(new Error('Too Many Requests'), { response })
    await scene.write(1)
    scene.start()
    await scene.expectDead([], MINUTE)
    expect(Math.round((scene.calls[1]!.atMs - scene.calls[0]!.atMs) / 1_000)).toBe(40)
  })

  rule('sets a record aside at once after a BadRecordError, and shows that', async (scene) => {
    scene.respond = (ids) => ids.includes(9) && new BadRecordError('no such customer', { cause: refused })
    await scene.write(10)
    const instance = scene.start()
    await scene.expectDead([9], 8_000)
    expect(scene.calls.filter(({ ids }) => String(ids) === '9')).toHaveLength(1)
    expect(headerAsString((await scene.readDead())[0]!, caller.errorHeader ?? 'x-error')).toContain('no such customer')
    expect(instance.health()).toMatchObject({
      state: 'working',
      deadLetters: { count: 1 },
      message: expect.stringContaining('no such customer'),
    })
  })

  evidenceRule('sets no good record aside in an outage of nine minutes with an unknown error', async (scene) => {
    scene.respond = () => new Error('HTTP 500')
    await scene.write(300)
    const instance = scene.start()
    await scene.sleep(9 * MINUTE)
    expect(instance.health()).toMatchObject({
      state: 'waiting',
      reason: 'held',
      message: expect.stringContaining('HTTP 500'),
    })
    expect(instance.client.prometheusMetrics()).toMatch(/^kafka_consumer_handler_metrics_held_records\{\} [1-9]/m)
    expect([await scene.countCommitted(), scene.calls.length < 150]).toEqual([0, true])
    scene.respond = () => undefined
    await scene.expectDead([], 90_000)
    expect(instance.health().state).toBe('working')
  })

  evidenceRule('sets a record with an unknown error aside once others have succeeded', async (scene) => {
    scene.respond = (ids) => ids.includes(3) && new Error('HTTP 422')
    await scene.write(60)
    scene.start()
    await scene.expectDead([3], 10_000)
  })

  evidenceRule('holds a last record for ten minutes, without committing it', async (scene) => {
    scene.respond = (ids) => ids.includes(1) && new Error('HTTP 422')
    await scene.write(2)
    const instance = scene.start()
    await scene.sleep(9.9 * MINUTE)
    expect([await scene.countCommitted(), await scene.readDead()]).toEqual([1, []])
    expect(instance.health().message).toContain('holding b-0 at offset 1')
    await scene.expectDead([1])
  })

  if (caller.awaitsUnknownErrors)
    rule('retries an unknown error slowly and without a limit, and says so', async (scene) => {
      scene.respond = (ids) => ids.includes(3) && new Error('HTTP 500')
      await scene.write(60)
      const instance = scene.start()
      await scene.sleep(15 * MINUTE)
      expect(instance.health()).toMatchObject({ state: 'waiting', message: expect.stringContaining('HTTP 500') })
      expect(instance.client.prometheusMetrics()).toMatch(/^kafka_consumer_handler_metrics_failure_total\S* [12]\d$/m)
      scene.respond = () => undefined
      await scene.expectDead([], 90_000)
      expect(instance.health().state).toBe('working')
    })

  rule('stops after 25 dead letters without a comparison, and continues by itself', async (scene) => {
    scene.respond = () => new BadRecordError('no such table')
    await scene.write(40)
    const instance = scene.start()
    await scene.sleep(MINUTE)
    expect(instance.health()).toMatchObject({
      state: 'stopped',
      status: 'stuck',
      remedy: expect.stringContaining('Fix the cause'),
    })
    scene.respond = () => undefined
    await scene.expectDead(range(25))
  })

  rule('passes a held record on in a rolling deploy', async (scene) => {
    scene.respond = () => new Error('HTTP 500')
    await scene.write(60)
    const old = scene.start()
    await scene.sleep(MINUTE)
    scene.start()
    await scene.sleep(20_000)
    const sinceMs = scene.stage.world.nowMs
    await Promise.all([old.client.close(), old.running])
    expect(scene.stage.world.nowMs - sinceMs).toBeLessThan(2_000)
    await scene.sleep(MINUTE)
    scene.respond = () => undefined
    await scene.expectDead([], 90_000)
  })

  if (caller.hasBatches)
    rule('tries half of a batch that times out', async (scene) => {
      const cancelled = Object.assign(new Error('canceling statement'), { severity: 'ERROR', code: '57014' })
      scene.respond = (ids) => ids.length > 100 && cancelled
      await scene.write(300)
      scene.start()
      await scene.expectDead([])
      expect(scene.calls.slice(0, 3).map(({ ids }) => ids.length)).toEqual([300, 150, 75])
    })

  rule('reports slow failures from the first one on', async (scene) => {
    scene.respond = () => scene.sleep(10_000).then(() => new Error('HTTP 500'))
    await scene.write(60)
    const instance = scene.start()
    await scene.stage.until(() => scene.calls.length > 0)
    for (const _ of range(10)) {
      await scene.sleep(11_000)
      expect(instance.health()).toMatchObject({ state: 'waiting', message: expect.stringContaining('HTTP 500') })
    }
  })

  rule('reports a call that hangs after 20 seconds', async (scene) => {
    scene.respond = () => scene.sleep(MINUTE)
    await scene.write(1)
    const instance = scene.start()
    await scene.stage.until(() => scene.calls.length > 0)
    await scene.sleep(19_000)
    expect(instance.health().state).toBe('working')
    await scene.sleep(2_000)
    expect(instance.health()).toMatchObject({ state: 'waiting', reason: 'slow-handler' })
    await scene.expectDead([], MINUTE)
  })

  rule('aborts a call at its timeout, and sets nothing aside while the service hangs', async (scene) => {
    scene.respond = () => new Promise(() => undefined)
    await scene.write(30)
    scene.start({ timeoutMs: 10_000 })
    await scene.sleep(15 * MINUTE)
    expect(scene.calls[0]!.signal.reason).toMatchObject({ name: 'TimeoutError' })
    scene.respond = () => undefined
    await scene.expectDead([], 2 * MINUTE)
  })

  evidenceRule('sets a record aside that alone exceeds the timeout', async (scene) => {
    scene.respond = (ids) => ids.includes(3) && new Promise(() => undefined)
    await scene.write(20)
    scene.start({ timeoutMs: 1_000 })
    for (const _ of range(15)) await Promise.all([scene.sleep(1_000), scene.write(1)])
    await scene.expectDead([3])
  })

  rule('gives a running call the time of close', async (scene) => {
    scene.respond = () => scene.sleep(2 * MINUTE)
    await scene.write(1)
    const instance = scene.start({ closeTimeoutMs: 10 * MINUTE })
    await scene.stage.until(() => scene.calls.length > 0)
    await Promise.all([instance.client.close({ timeoutMs: 10 * MINUTE }), instance.running])
    expect(scene.calls.map(({ signal }) => signal.aborted)).toEqual([false])
    if (!caller.repeatsAfterStop) await scene.expectDead([], 0)
  })

  rule('aborts a running call when the time of close is up, and leaves its record', async (scene) => {
    scene.respond = () =>
      new Promise((resolve) => scene.calls[0]!.signal.addEventListener('abort', () => resolve(new Error('cancelled'))))
    await scene.write(1)
    const instance = scene.start()
    await scene.stage.until(() => scene.calls.length > 0)
    await Promise.all([instance.client.close({ timeoutMs: 5_000 }), instance.running])
    scene.respond = () => undefined
    scene.start()
    await scene.expectDead([], MINUTE)
  })

  rule('starts before its broker, and says so', async (scene) => {
    await scene.write(5)
    await scene.stage.broker.stop()
    const instance = scene.start()
    await scene.sleep(6 * MINUTE)
    expect(instance.health().state).toBe('waiting')
    await scene.stage.broker.start()
    await scene.expectDead([], MINUTE)
  })
})
