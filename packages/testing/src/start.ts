import type { BrokerOptions, ClusterOptions } from './options.ts'
import { type PlatformOptions, TestKafka } from './test-kafka.ts'

/**
 * Starts one broker in this process. By default it keeps its data in memory and listens on a free port.
 *
 * @example
 * ```ts
 * import { connect } from '@ottla/client'
 * import { startBroker } from '@ottla/testing'
 *
 * await using kafka = await startBroker({ topics: ['orders'] })
 * await using client = await connect({ bootstrapServers: kafka.bootstrapServers })
 * await client.produce('orders', [{ key: 'a', value: 'paid' }])
 * await kafka.topic('orders').expectRecords([{ key: 'a', value: 'paid' }])
 * ```
 */
export async function startBroker(options: BrokerOptions = {}): Promise<TestKafka> {
  return new TestKafka(options).start()
}

/**
 * Starts a cluster in this process, with three brokers by default. Topics have up to three replicas.
 *
 * @example
 * ```ts
 * import { startCluster } from '@ottla/testing'
 *
 * await using kafka = await startCluster({ topics: ['orders'] })
 * const killed = await kafka.faults.loseLeader('orders')
 * await killed.start()
 * ```
 */
export async function startCluster(options: ClusterOptions = {}): Promise<TestKafka> {
  return new TestKafka({ ...options, brokers: options.brokers ?? 3 }).start()
}

/**
 * Starts one or more brokers, optionally with a schema registry, a Connect worker and a SQL server.
 *
 * @example
 * ```ts
 * import { startPlatform } from '@ottla/testing'
 *
 * await using kafka = await startPlatform({ registry: true, connect: true })
 * console.log(kafka.registry.url, kafka.connect.url)
 * ```
 */
export async function startPlatform(options: PlatformOptions = {}): Promise<TestKafka> {
  return new TestKafka(options).start()
}

type Hook = (run: () => Promise<void>) => unknown

/** The hooks of a test runner, under the names of jest and vitest, or of mocha and node:test. */
export type Hooks =
  | {
      /** The test runner's hook that runs before all tests. */
      readonly beforeAll: Hook
      /** The test runner's hook that runs after all tests. */
      readonly afterAll: Hook
    }
  | {
      /** The test runner's hook that runs before all tests. */
      readonly before: Hook
      /** The test runner's hook that runs after all tests. */
      readonly after: Hook
    }

/**
 * Starts Kafka before the tests of a file or `describe` block, and closes it after them. It uses the runner's global
 * hooks; without globals, pass them: `useKafka({}, { before, after })`.
 *
 * @example
 * ```ts
 * import { useKafka } from '@ottla/testing'
 * import { afterAll, beforeAll, test } from 'vitest'
 *
 * const kafka = useKafka({ topics: ['orders'] }, { beforeAll, afterAll })
 *
 * test('stores an order', async () => {
 *   await kafka.topic('orders').produce({ key: 'a', value: { total: 7 } })
 *   await kafka.topic('orders').expectRecords([{ value: { total: 7 } }])
 * })
 * ```
 */
export function useKafka(options: PlatformOptions = {}, hooks?: Hooks): TestKafka {
  const found = (hooks ?? globalThis) as Partial<Record<'beforeAll' | 'afterAll' | 'before' | 'after', Hook>>
  const before = found.beforeAll ?? found.before
  const after = found.afterAll ?? found.after
  if (typeof before !== 'function' || typeof after !== 'function') {
    throw new TypeError('useKafka found no global hooks: pass them, as in useKafka({}, { beforeAll, afterAll })')
  }
  const kafka = new TestKafka(options)
  before(async function (this: { timeout?: unknown } | undefined) {
    // Mocha's default hook timeout is two seconds, and the first start has to load modules.
    if (typeof this?.timeout === 'function') this.timeout(60_000)
    await kafka.start()
  })
  after(kafka.close)
  return kafka
}
