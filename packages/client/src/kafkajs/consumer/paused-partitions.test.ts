import { expect, it } from 'vitest'
import { PausedPartitions } from './paused-partitions.ts'

const assigned = [0, 1, 2].map((partition) => ({ topic: 't', partition }))

it('distinguishes paused topics from paused partitions', () => {
  const paused = new PausedPartitions()
  const now = () => paused.among(assigned).flatMap(({ partitions }) => partitions)
  paused.pause([{ topic: 't', partitions: [1] }])
  expect(now()).toEqual([1])
  paused.pause([{ topic: 't' }])
  expect(now()).toEqual([0, 1, 2])
  paused.resume([{ topic: 't', partitions: [2] }])
  paused.pause([{ topic: 't', partitions: [0] }])
  expect(now()).toEqual([0, 1])
  paused.resume([{ topic: 't' }])
  expect(now()).toEqual([])
})
