// The generated declaration file must import vitest to extend its types, and the compiler keeps only a side-effect
// import there.
import 'vitest'
import { afterAll, beforeAll, expect } from 'vitest'
import {
  type KafkaMatchers,
  matchers,
  type PlatformOptions,
  type TestKafka,
  useKafka as useKafkaWith,
} from './index.ts'

expect.extend(matchers)

declare module 'vitest' {
  // The type parameters differ between versions of vitest. All have defaults, so they can be left out.
  interface Assertion extends KafkaMatchers {}
}

/**
 * Starts Kafka before the tests of a file or `describe` block, and closes it after them. Importing this module also
 * registers the matchers.
 *
 * @example
 * ```ts
 * import { useKafka } from '@ottla/testing/vitest'
 * import { expect, test } from 'vitest'
 *
 * const kafka = useKafka({ topics: ['orders'] })
 *
 * test('stores an order', async () => {
 *   await kafka.topic('orders').produce('paid')
 *   await expect(kafka.topic('orders')).toHaveRecords(['paid'])
 * })
 * ```
 */
export function useKafka(options?: PlatformOptions): TestKafka {
  return useKafkaWith(options, { beforeAll, afterAll })
}
