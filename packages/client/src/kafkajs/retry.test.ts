import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { KafkaJSNonRetriableError } from './errors.ts'
import { retryLikeKafkaJS, retrySettings, totalBackoffMs } from './retry.ts'

const settings = retrySettings({ initialRetryTime: 100, factor: 0 }, { retries: 3 })

it('retries the configured number of times with growing backoff', async () => {
  const world = new World(1)
  await world.run(async () => {
    const { platform } = world.node('program')
    const times: number[] = []
    const failing = retryLikeKafkaJS(settings, platform, async () => {
      times.push(platform.clock.monotonicMs())
      throw new Error('not yet')
    })
    await expect(failing).rejects.toMatchObject({ name: 'KafkaJSNumberOfRetriesExceeded', retryCount: 3 })
    const backoff = times.slice(1).map((time, index) => Math.round(time - times[index]!))
    expect(backoff).toEqual([100, 200, 400])
    expect(totalBackoffMs(settings)).toBe(700)
  })
})

it('does not retry a non-retriable error', async () => {
  const world = new World(1)
  await world.run(async () => {
    for (const error of [new KafkaJSNonRetriableError('never'), new TypeError('a mistake')]) {
      let count = 0
      const failing = retryLikeKafkaJS(settings, world.node('program').platform, async () => {
        count += 1
        throw error
      })
      await expect(failing).rejects.toMatchObject({ name: 'KafkaJSNonRetriableError', retriable: false })
      expect(count).toBe(1)
    }
  })
})

it('computes the total backoff, even for unlimited retries', () => {
  expect(totalBackoffMs(retrySettings({ retries: Number.MAX_SAFE_INTEGER }))).toBe(2 ** 31 - 1)
  expect(totalBackoffMs(retrySettings({ retries: 4, initialRetryTime: 50, multiplier: 1 }))).toBe(200)
})
