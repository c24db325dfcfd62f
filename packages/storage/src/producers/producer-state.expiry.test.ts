import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { fromClient, openTestLog, testBatch, testEnvironment, testTimestampMs } from '../testing/test-logs.ts'

const EXPIRATION_MS = 60_000
const oldBatch = () =>
  testBatch(2, { producerId: 7, producerEpoch: 0, baseSequence: 0, timestampMs: testTimestampMs - 3 * 86_400_000 })

it.each(['check', 'truncation', 'restart', 'kill'])(
  'detects the retry of a batch of old records after a %s',
  (event) => {
    const world = new World(1)
    return world.runOn('a', async (node) => {
      const environment = testEnvironment(node.platform, { storage: { producerIdExpirationMs: EXPIRATION_MS } })
      let log = await openTestLog(environment)
      await log.append(oldBatch(), fromClient)
      await log.roll()
      await log.append(testBatch(1), fromClient)
      if (event === 'truncation') await log.truncateTo(2)
      if (event === 'restart' || event === 'kill') {
        await (event === 'restart' ? log.close() : log.discard())
        log = await openTestLog(environment, { wasCleanShutdown: event === 'restart' })
      }
      log.removeExpiredProducers()
      expect(await log.append(oldBatch(), fromClient)).toMatchObject({ isDuplicate: true, baseOffset: 0 })
      await world.sleep(EXPIRATION_MS)
      log.removeExpiredProducers()
      expect(log.producerCount).toBe(0)
    })
  },
)
