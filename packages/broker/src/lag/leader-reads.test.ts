import { World } from '@ottla/platform/simulated'
import { errorCodes } from '@ottla/protocol'
import type { ListOffsetsRequest } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { LeaderReads, type LeaderReadsOptions } from './leader-reads.ts'

it('skips an unauthorized topic for a few minutes', async () => {
  const world = new World('refused')
  const asked: string[][] = []
  const ask = async (_leader: number, _api: unknown, { topics }: ListOffsetsRequest) => {
    asked.push(topics.map(({ name }) => name))
    const codeOf = (name: string) => (name === 'secret' ? errorCodes.TOPIC_AUTHORIZATION_FAILED : 0)
    return {
      topics: topics.map(({ name }) => ({
        name,
        partitions: [{ partitionIndex: 0, errorCode: codeOf(name), offset: 7 }],
      })),
    }
  }
  const others = { ask } as LeaderReadsOptions['others']
  const reads = new LeaderReads({
    ...world.node('broker').restart(),
    brokerId: 1,
    replicas: { get: () => undefined },
    others,
  })
  const partitions = ['open', 'secret'].map((topic) => ({ topic, topicId: topic, partition: 0, leader: 2 }))
  await world.run(async () => {
    for (const pauseMs of [0, 15_000, 300_000]) {
      await world.sleep(pauseMs)
      expect(await reads.offsets(2, partitions, 'LATEST')).toEqual([7, undefined])
    }
  })
  expect(asked).toEqual([['open', 'secret'], ['open'], ['open', 'secret']])
})
