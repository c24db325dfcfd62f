// @module-tag slow
import { World } from '@ottla/platform/simulated'
import { describe, expect, it } from 'vitest'
import { type Call, CallSchedule, type Failure, type ScheduleRules } from './call-schedule.ts'

interface Order {
  readonly id: number
  readonly partition: number
  readonly key: string | undefined
  readonly arrivalMs: number
  /** How the handler fails for a bad record. */
  readonly fault: 'unknown' | 'bad' | undefined
}

interface Shape {
  readonly passing?: ScheduleRules<Order>['passing']
  readonly by?: 'partition' | 'key'
  readonly concurrency?: number
  readonly batchSize?: number
  readonly consecutiveDeadLettersMax?: number
}

type Service = (orders: readonly Order[], nowMs: number) => Failure['kind'] | 'slow' | 'skipped' | undefined

const MINUTE = 60_000
const NEVER = Number.POSITIVE_INFINITY
const range = (count: number) => [...Array(count).keys()]
const idsOf = (orders: readonly Order[]) => orders.map(({ id }) => id).sort((one, other) => one - other)
const listOrders = (count: number, fields: (id: number) => Partial<Order> = () => ({})): Order[] =>
  range(count).map((id) => ({ id, partition: 0, key: `customer-${id}`, arrivalMs: 0, fault: undefined, ...fields(id) }))

/** A consumer of a log, which makes the calls of a schedule in simulated time and checks each of them. */
class Model {
  readonly stored = new Set<Order>()
  readonly dead = new Map<Order, number>()
  readonly decisions = new Set<string>()
  callCount = 0
  unfinishedMax = 0
  nowMs = 0
  readonly #log: readonly Order[]
  readonly #shape: Shape
  readonly #service: Service
  readonly #durationMs: () => number
  readonly #schedule: CallSchedule<Order>
  readonly #running = new Map<Call<Order>, { endMs: number; outcome: ReturnType<Service> }>()
  readonly #closed = new Set<unknown>()
  /** The partitions that wait for their running calls before they move. */
  readonly #leaving = new Set<number>()
  #unread: Order[]

  constructor(log: readonly Order[], shape: Shape, service: Service = () => undefined, durationMs = () => 5) {
    const { passing = 'other-keys', by, concurrency = 1, consecutiveDeadLettersMax = 25 } = shape
    this.#log = log
    this.#unread = [...log]
    this.#shape = shape
    this.#service = service
    this.#durationMs = durationMs
    this.#schedule = new CallSchedule<Order>({
      passing,
      concurrency,
      consecutiveDeadLettersMax,
      attempts: 5,
      backoffMs: 100,
      needsEvidence: true,
      attemptsMsMax: NEVER,
      laneOf: ({ partition, key }) => (by === 'key' ? key && `${partition} ${key}` : partition),
      keyOf: ({ key }) => key,
      sizeOf: () => 100,
      onLaneOpen: (lane, isOpen) => (isOpen ? this.#closed.delete(lane) : this.#closed.add(lane)),
    })
  }

  revoke(partition: number): void {
    this.#leaving.add(partition)
  }

  runUntil(endMs: number): this {
    while (this.nowMs < endMs) {
      this.#release()
      do this.#startCalls()
      while (this.#feed())
      const arrivalMs = this.#unread.find(({ arrivalMs }) => arrivalMs > this.nowMs)?.arrivalMs ?? NEVER
      const endTimes = [...this.#running.values()].map((one) => one.endMs)
      this.nowMs = Math.min(endMs, arrivalMs, this.#schedule.findDueMs(this.nowMs), ...endTimes)
      for (const [call, { endMs, outcome }] of this.#running) if (endMs <= this.nowMs) this.#end(call, outcome)
    }
    return this
  }

  #isFinished(order: Order): boolean {
    return this.stored.has(order) || this.dead.has(order)
  }

  #release(): void {
    if (this.#leaving.size === 0) return
    this.#schedule.remove(({ partition }) => this.#leaving.has(partition))
    const remaining = new Set(this.#schedule.listItems())
    for (const partition of this.#leaving) {
      if ([...remaining].some((one) => one.partition === partition)) continue
      this.#leaving.delete(partition)
      const unread = new Set(this.#unread)
      this.#unread = this.#log.filter(
        (one) => unread.has(one) || (one.partition === partition && !this.#isFinished(one)),
      )
    }
  }

  #feed(): boolean {
    if (!this.#schedule.hasRoom) return false
    const isOpen = ({ partition, arrivalMs }: Order) =>
      arrivalMs <= this.nowMs && !this.#closed.has(partition) && !this.#leaving.has(partition)
    const batch = new Set(this.#unread.filter(isOpen).slice(0, this.#shape.batchSize ?? 1))
    if (batch.size === 0) return false
    this.#unread = this.#unread.filter((one) => !batch.has(one))
    this.#schedule.add([...batch])
    this.unfinishedMax = Math.max(this.unfinishedMax, this.#schedule.listItems().length)
    return true
  }

  #startCalls(): void {
    for (let call = this.#schedule.next(this.nowMs); call !== undefined; call = this.#schedule.next(this.nowMs)) {
      this.#check(call)
      const faulty = call.items.find(({ fault }) => fault !== undefined)
      const outcome = call.step === 'set-aside' ? undefined : (this.#service(call.items, this.nowMs) ?? faulty?.fault)
      this.#running.set(call, { endMs: this.nowMs + this.#durationMs(), outcome })
      this.callCount += 1
    }
  }

  #check({ items, step }: Call<Order>): void {
    const { by, passing = 'other-keys', concurrency = 1, batchSize = 1 } = this.#shape
    const isStrict = by !== 'key' && passing !== 'other-keys' && step !== 'rehearsal'
    const running = [...this.#running.keys()].flatMap((call) => call.items)
    const own = new Set(items)
    const lastId = Math.max(...idsOf(items))
    const passed = this.#log.filter((other) => other.id < lastId && !this.#isFinished(other) && !own.has(other))
    const problems = items.flatMap((order, index) => {
      const isRelated = (other: Order, isAnyKey: boolean) =>
        other.partition === order.partition && (isAnyKey || (order.key !== undefined && other.key === order.key))
      const isPassed = (other: Order) => other.id < order.id && isRelated(other, isStrict)
      if (order.id <= (items[index - 1]?.id ?? -1)) return `${order.id} is out of order in its batch`
      if (this.#isFinished(order)) return `${order.id} is repeated`
      if (running.some((other) => other === order || isRelated(other, by !== 'key'))) return `${order.id} overlaps`
      return passed.some(isPassed) ? `${order.id} is out of order` : []
    })
    if (problems.length > 0 || items.length > batchSize || this.#running.size >= concurrency)
      expect.fail(`a wrong call of ${idsOf(items)} at ${this.nowMs} ms: ${problems}`)
  }

  #end(call: Call<Order>, outcome: ReturnType<Service>): void {
    this.#running.delete(call)
    if (outcome === undefined || outcome === 'skipped') {
      for (const order of call.items) {
        if (call.step === 'call') this.stored.add(order)
        if (call.step === 'set-aside') this.dead.set(order, this.nowMs)
      }
      this.#schedule.onSucceeded(call, outcome !== 'skipped')
      return
    }
    const isTimeout = outcome === 'slow'
    const failure = { kind: isTimeout ? 'outage' : outcome, error: outcome, isTimeout, retryAfterMs: 0 } as const
    this.decisions.add(this.#schedule.onFailed(call, failure, true, this.nowMs))
  }
}

describe('with random outages, bad records, rebalances and stops', () => {
  const decisions = new Set<string>()

  it.each(range(100))('sets aside exactly the bad records, and keeps the order, with seed %i', (seed) => {
    const { random } = new World(seed)
    const pick = <T>(values: readonly T[]) => values[random.integer(values.length)]!
    const by = pick(['partition', 'partition', 'key'] as const)
    const shape = {
      by,
      passing: pick(['other-keys', 'other-keys', 'rehearsal', 'none'] as const),
      concurrency: pick([1, 1, 4]),
      batchSize: pick([1, 7, 50]),
      consecutiveDeadLettersMax: NEVER,
    }
    const [partitionCount, keyCount, badShare] = [pick([1, 3]), pick([2, 20, 500]), pick([0, 0.02, 0.2])]
    let arrivalMs = 0
    const log = listOrders(150, () => {
      arrivalMs += random.float() < 0.05 ? random.integer(20 * MINUTE) : random.integer(20)
      const fault = random.float() < badShare ? pick(['unknown', 'unknown', 'bad'] as const) : undefined
      const key = random.float() < 0.1 ? undefined : `customer-${random.integer(keyCount)}`
      return { arrivalMs, fault, key, partition: random.integer(partitionCount) }
    })
    // The pause between two outages is longer than the backoff. A shorter one could pass unnoticed.
    let endMs = 0
    const outages = range(8).map(() => {
      const kind = pick(['unknown', 'unknown', 'outage'] as const)
      const startMs = endMs + 11 * MINUTE + random.integer(10 * MINUTE)
      endMs = startMs + random.integer(kind === 'outage' ? 30 * MINUTE : 10 * MINUTE)
      return { kind, startMs, endMs }
    })
    const service: Service = (_, nowMs) => outages.find(({ startMs, endMs }) => nowMs >= startMs && nowMs < endMs)?.kind
    const model = new Model(log, shape, service, () => 1 + random.integer(30))
    for (const _ of range(10)) {
      model.runUntil(model.nowMs + random.integer(15 * MINUTE))
      for (const partition of pick([[0], [1], [0, 1, 2]])) model.revoke(partition)
    }
    model.runUntil(Math.max(arrivalMs, endMs) + 600 * MINUTE)
    expect(idsOf([...model.dead.keys()])).toEqual(idsOf(log.filter(({ fault }) => fault !== undefined)))
    expect(idsOf([...model.stored])).toEqual(idsOf(log.filter(({ fault }) => fault === undefined)))
    for (const decision of model.decisions) decisions.add(decision)
  })

  it('has reached every kind of decision', () => {
    expect([...decisions].sort()).toEqual(['held', 'outage', 'set-aside', 'split'])
  })
})

describe.each<Shape>([
  {},
  { batchSize: 500 },
  { by: 'key', concurrency: 16 },
  { batchSize: 500, passing: 'rehearsal' },
])('with %j', (shape) => {
  it('sets a bad record of a backlog aside within seconds', () => {
    const log = listOrders(200, (id) => ({ fault: id === 50 ? 'unknown' : undefined }))
    const model = new Model(log, shape).runUntil(3_000)
    expect([[...model.dead.keys()], model.stored.size]).toEqual([[log[50]], 199])
  })

  it('sets a last record aside after ten minutes', () => {
    const model = new Model(
      listOrders(1, () => ({ fault: 'unknown' })),
      shape,
    ).runUntil(10 * MINUTE)
    expect([model.dead.size, model.callCount]).toEqual([0, 19])
    expect(model.runUntil(10 * MINUTE + 100).dead.size).toBe(1)
  })

  it('takes few records during an outage, and sets at most 25 aside if it lasts an hour', () => {
    const model = new Model(listOrders(2_000), shape, (_, nowMs) => (nowMs < 600 * MINUTE ? 'unknown' : undefined))
    expect(model.runUntil(10 * MINUTE).callCount).toBeLessThan(160)
    expect(model.unfinishedMax).toBeLessThanOrEqual(shape.passing === 'rehearsal' ? 1_500 : 500)
    expect(model.runUntil(599 * MINUTE).dead.size).toBe(25)
    expect(model.decisions).toContain('dead-letter-limit')
    expect(model.runUntil(602 * MINUTE).stored.size).toBe(1_975)
  })

  it('does not take a record that the handler skips for a sign of the service', () => {
    const service: Service = (orders, nowMs) =>
      orders.every(({ id }) => id % 2 === 0) ? 'skipped' : nowMs < 9 * MINUTE ? 'unknown' : undefined
    expect(new Model(listOrders(300), shape, service).runUntil(11 * MINUTE).stored.size).toBe(300)
  })

  it.each([0.1, 0.3, 0.5])('sets no good record aside if the share %d of all calls fails', (share) => {
    const { random } = new World(1)
    const service: Service = () => (random.float() < share ? 'unknown' : undefined)
    const log = listOrders(600, (id) => ({ fault: id === 100 ? 'unknown' : undefined }))
    const model = new Model(log, shape, service).runUntil(120 * MINUTE)
    expect([[...model.dead.keys()], model.stored.size]).toEqual([[log[100]], 599])
  })

  it.each([2, 5, 20, 100])('sets no good record aside if a service admits %i calls a second', (rate) => {
    let [tokens, filledMs] = [0, 0]
    const service: Service = (_, nowMs) => {
      tokens = Math.min(rate, tokens + ((nowMs - filledMs) * rate) / 1_000)
      filledMs = nowMs
      return tokens >= 1 ? void tokens-- : 'unknown'
    }
    const { random } = new World(rate)
    const model = new Model(listOrders(600), shape, service, () => 4.5 + random.float())
    expect(model.runUntil(20 * MINUTE).stored.size).toBe(600)
  })
})

it('halves a batch that times out, and seldom tries the larger size again', () => {
  const model = new Model(listOrders(2_000), { batchSize: 500 }, ({ length }) => (length > 100 ? 'slow' : undefined))
  expect(model.runUntil(5_000).stored.size).toBe(2_000)
  expect(model.callCount).toBeLessThan(45)
})

it('sets many consecutive bad records aside if good ones follow', () => {
  const log = listOrders(100, (id) => ({ fault: id < 80 ? 'unknown' : undefined }))
  expect(new Model(log, {}).runUntil(10_000).dead.size).toBe(80)
})

describe.each<Shape>([{}, { batchSize: 500 }, { by: 'key', concurrency: 16 }])('with %j', (shape) => {
  it.each([2, 3])('waits for the outage of a service that one record in %i needs', (every) => {
    const service: Service = (orders, nowMs) =>
      nowMs < 9 * MINUTE && orders.some(({ id }) => id % every === 0) ? 'unknown' : undefined
    const log = listOrders(400, (id) => ({ arrivalMs: id * 250 }))
    expect(new Model(log, shape, service).runUntil(11 * MINUTE).stored.size).toBe(400)
  })

  it('sets a bad record aside soon after an unreliable service has recovered', () => {
    const service: Service = ([order], nowMs) => (order!.id === 11 && nowMs < 6_500 ? 'unknown' : undefined)
    const log = listOrders(200, (id) => ({ arrivalMs: id * 400, fault: id === 13 ? 'unknown' : undefined }))
    expect([...new Model(log, shape, service).runUntil(22_000).dead.keys()]).toEqual([log[13]])
  })
})
