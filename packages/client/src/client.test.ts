import { World } from '@ottla/platform/simulated'
import { KafkaError } from '@ottla/protocol'
import { describe, expect, it } from 'vitest'
import { ClusterAdmin } from './admin/cluster.ts'
import { Client } from './client.ts'
import { silentLogger } from './client-logger.ts'
import { startMetricsServer } from './metrics/metrics-server.ts'
import { json, topic } from './serde/index.ts'
import { ModelBroker } from './testing/model-broker.ts'

async function play<T>(body: (client: Client, broker: ModelBroker) => Promise<T>): Promise<T> {
  const world = new World(1)
  const broker = new ModelBroker({ topic: 'orders', partitionCount: 2 })
  const { platform } = world.node('client')
  return world.run(async () => {
    const bootstrapServers = await broker.listen(world.node('broker').platform.network, 'broker')
    const client = new Client({ bootstrapServers, platform })
    const result = await body(client, broker)
    await client.close()
    return result
  })
}

describe('Client', () => {
  it('writes each record of `produce` once if a response is lost', () =>
    play(async (client, broker) => {
      const faults = ['lose-answer', 'lose-answer'] as const
      let index = 0
      broker.fault = () => faults[index++]
      const records = ['a', 'b'].map((value) => ({ value, partition: 1 }))
      expect(await client.produce('orders', records)).toEqual([
        { partition: 1, offset: 0 },
        { partition: 1, offset: 1 },
      ])
      expect(broker.logs[1]).toEqual(['a', 'b'])
      expect(index).toBe(3)
    }))

  it("rejects `produce` with the broker's error, and sends nothing if any record is invalid", () =>
    play(async (client, broker) => {
      const tooFar = [{ value: 'good' }, { value: 'bad', partition: 2 }]
      await expect(client.produce('orders', tooFar)).rejects.toThrow(
        new RangeError('orders has partitions 0 to 1, not 2'),
      )
      await expect(client.produce('orders', [{ value: 'good' }, { value: 7 as unknown as string }])).rejects.toThrow(
        'value of record 1 is number',
      )
      expect(broker.arrived).toEqual([])
      broker.fault = () => 'INVALID_RECORD'
      await expect(client.produce('orders', [{ value: 'a' }])).rejects.toBeInstanceOf(KafkaError)
    }))

  it('flushes its producers before it closes', () =>
    play(async (client, broker) => {
      const sending = client.producer({ lingerMs: 10_000 }).send('orders', { value: 'a', partition: 0 })
      await client.close()
      expect(await sending).toEqual({ partition: 0, offset: 0 })
      expect(broker.logs[0]).toEqual(['a'])
    }))

  it("suggests the right option for another client's option name", () => {
    const { platform } = new World(1).node('client')
    expect(() => new Client({ brokers: ['a:1'], platform } as never)).toThrow('did you mean bootstrapServers?')
  })
})

describe('a mistake in plain JavaScript', () => {
  it.each<[string, (client: Client) => unknown]>([
    ['did you mean value?', () => topic('orders', { values: json() } as never)],
    ['value of topic orders is a function', () => topic('orders', { value: json } as never)],
    ['takes { key, value }', () => topic('orders', json() as never)],
    ['is a string: wrap it', (client) => client.producer().send('orders', 'a' as never)],
    ['is bytes: wrap it', (client) => client.producer().send('orders', [Buffer.from('a')] as never)],
    ['takes an array', (client) => client.admin.topics.delete('orders' as never)],
    ['port="9464": expected a number', (client) => startMetricsServer(client, { port: '9464' } as never)],
  ])('is rejected with "%s"', (message, call) =>
    play((client) => expect(async () => call(client)).rejects.toThrow(message)),
  )

  it.each<[string, (client: Client) => { close(options: never): Promise<void> }]>([
    ['client', (client) => client],
    ['producer', (client) => client.producer()],
    ['consumer', (client) => client.consumer({ groupId: 'billing', topics: ['orders'] })],
  ])('in the options of %s.close is logged', async (_name, choose) => {
    const world = new World(1)
    const warnings: unknown[] = []
    const logger = { ...silentLogger, warn: (fields: unknown) => void warnings.push(fields) }
    const client = new Client({ bootstrapServers: 'broker:9092', platform: world.node('client').platform, logger })
    await world.run(() => choose(client).close({ timeout: 5_000 } as never))
    expect(warnings).toEqual([{ problem: 'timeout is not an option of close; did you mean timeoutMs?' }])
  })
})

it.each([
  ['unregisterBroker', 'broker'],
  ['unregisterController', 'controller'],
] as const)('%s names the node and the problem if the broker sends no message', async (method, role) => {
  const { code, message } = new KafkaError('CLUSTER_AUTHORIZATION_FAILED')
  const router = { retrying: (call: () => unknown) => call(), send: () => ({ errorCode: code, errorMessage: null }) }
  await expect(new ClusterAdmin(router as never)[method](7)).rejects.toThrow(`${role} 7: ${message}`)
})
