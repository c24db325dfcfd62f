import { type Client, connect, type ShareRecord, string, succeeded } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { SimulatedBroker } from '../testing/index.ts'

const JOBS = Array.from({ length: 40 }, (_, index) => `job-${index}`)

/** Runs a worker for two simulated minutes on a group with default limits. Returns the dead letters. */
async function work(jobs: string[], worker: (client: Client, world: World, signal: AbortSignal) => Promise<void>) {
  const world = new World('retries')
  const broker = await SimulatedBroker.prepare(world, {})
  return world.run(async () => {
    await broker.start()
    const { clientPlatform: platform } = broker
    await using client = await connect({ bootstrapServers: `${broker.node.name}:${broker.port}`, platform })
    await client.admin.createTopic({ name: 'jobs' })
    await client.admin.createTopic({ name: 'dead', configs: { 'errors.deadletterqueue.group.enable': 'true' } })
    const settings = {
      'share.auto.offset.reset': 'earliest',
      'errors.deadletterqueue.topic.name': 'dead',
      'errors.deadletterqueue.copy.record.enable': 'true',
    }
    const changes = Object.entries(settings).map(([name, value]) => ({ name, value, operation: 'set' as const }))
    succeeded(await client.admin.configs.alter([{ resource: { type: 'group', name: 'g' }, changes }]))
    await client.produce(
      'jobs',
      jobs.map((value) => ({ value, headers: [{ key: 'ottla.dlq.error', value: 'of an earlier letter' }] })),
    )
    const stop = new AbortController()
    await Promise.all([worker(client, world, stop.signal), world.sleep(120_000).then(() => stop.abort())])
    const letters = []
    for await (const { value, headers } of client.read({
      topic: 'dead',
      partition: 0,
      from: 'earliest',
      until: 'end',
    })) {
      const named = (name: string) =>
        headers.filter(({ key }) => key === name).map((one) => `${Buffer.from(one.value!)}`)
      letters.push([`${Buffer.from(value!)}`, ...named('__dlq.errors.delivery.count'), ...named('ottla.dlq.error')])
    }
    return letters.sort()
  })
}

const options = { groupId: 'g', topics: 'jobs', value: string() }

it('dead-letters no job during a 45 second outage, only the job that always fails, with its error', {
  tags: 'slow',
}, async () => {
  const done: unknown[] = []
  const letters = await work([...JOBS, 'poison'], async (client, world, signal) => {
    let isDown = true
    void world.sleep(45_000).then(() => {
      isDown = false
    })
    const eachRecord = ({ value }: ShareRecord<unknown, unknown>) => {
      if (isDown) throw new Error('the database is down')
      if (value === 'poison') throw new RangeError('no such customer: Zoë', { cause: { code: '23503' } })
      done.push(value)
    }
    await client.shareConsumer({ ...options, signal }).run({ eachRecord, onFailure: 'release' })
  })
  expect(done.sort()).toEqual(JOBS.toSorted())
  expect(letters).toEqual([['poison', '5', 'RangeError: no such customer: Zoë; caused by 23503']])
})

it('gives each record of a loop its own error, truncated to the limit', async () => {
  const letters = await work(['a', 'b', 'c', 'd'], async (client, _, signal) => {
    for await (const job of client.shareConsumer({ ...options, signal, retry: { backoffMs: 0 } })) {
      if (job.value === 'a') job.reject('invalid address')
      else if (job.value === 'b') job.reject('x'.repeat(100_000))
      else if (job.value === 'c') job.reject()
      else job.retry(new Error(`attempt ${job.deliveryCount}`))
    }
  })
  expect(letters).toEqual([
    ['a', '1', 'invalid address'],
    ['b', '1', 'x'.repeat(1_000)],
    ['c', '1'],
    ['d', '5', 'Error: attempt 5'],
  ])
})

it('describes whatever a handler throws, without passwords', async () => {
  const cycle = new Error('again')
  cycle.cause = cycle
  const thrown: Record<string, unknown> = {
    aggregate: new AggregateError([new Error('connect ECONNREFUSED ::1:5432')], ''),
    cycle,
    getter: Object.defineProperty(new Error(), 'message', { get: () => JSON.parse('{') }),
    response: { status: 503 },
    url: new Error('cannot reach postgres://shop:hunter2@db/orders'),
    wide: `x${'😀'.repeat(1_000)}`,
  }
  const letters = await work(Object.keys(thrown), (client, _, signal) =>
    client
      .shareConsumer({ ...options, signal })
      .run({ eachRecord: ({ value }) => Promise.reject(thrown[String(value)]), onFailure: 'reject' }),
  )
  expect(letters.map(([, , error]) => error)).toEqual([
    'AggregateError; caused by Error: connect ECONNREFUSED ::1:5432',
    'Error: again',
    'an error that cannot be read',
    '503',
    expect.stringMatching(/^Error: cannot reach postgres:(?!.*hunter2).*@db\/orders$/),
    `x${'😀'.repeat(499)}`,
  ])
})

it('survives an outage when the application calls run again after each failure', { tags: 'slow' }, async () => {
  const failures: unknown[] = []
  const letters = await work(['a'], async (client, world, signal) => {
    const worker = client.shareConsumer({ ...options, signal })
    let isDown = true
    void world.sleep(45_000).then(() => {
      isDown = false
    })
    const eachRecord = () => (isDown ? Promise.reject(new Error('the database is down')) : undefined)
    while (!signal.aborted) await worker.run({ eachRecord }).catch((error: unknown) => failures.push(error))
  })
  expect(failures).toHaveLength(4)
  expect(letters).toEqual([])
})

it('accepts a delay without an error, and rejects a misspelled option', { tags: 'slow' }, async () => {
  const counts: number[] = []
  await work(['a'], async (client, _, signal) => {
    for await (const job of client.shareConsumer({ ...options, signal })) {
      counts.push(job.deliveryCount)
      expect(() => job.retry('busy', { delay: 5 } as never)).toThrow('delay is not an option of retry')
      expect(() => job.retry('busy', 5 as never)).toThrow('{ delayMs: 5000 }')
      job.retry({ delayMs: 80_000 })
    }
  })
  expect(counts).toEqual([1, 2])
})
