import { ConfigResourceType, metadataRecord } from '@ottla/metadata'
import { expect, it } from 'vitest'
import { brokerRecord, directory, featureRecords, summary, TestState } from '../../testing/test-state.ts'
import {
  ELECTIONS_TOGETHER_MAX,
  electPreferredLeaders,
  electUncleanLeaders,
  hasLeaderless,
  misplacedLeaders,
} from './periodic-elections.ts'

const TOPIC = 'UUB0c9HdQiSyvmMc8W9N4g'

/** Creates a topic with the given partitions. Brokers 1 and 2 are up, and broker 3 is down. */
function stateOf(partitions: readonly { replicas: number[]; isr: number[]; leader: number }[]): TestState {
  return new TestState([
    ...featureRecords(),
    brokerRecord({ id: 1 }),
    brokerRecord({ id: 2 }),
    brokerRecord({ id: 3, isFenced: true }),
    metadataRecord('topic', 0, { name: 'foo', topicId: TOPIC }),
    ...partitions.map((partition, partitionId) =>
      metadataRecord('partition', 2, {
        ...partition,
        partitionId,
        topicId: TOPIC,
        leaderEpoch: 3,
        directories: partition.replicas.map(directory),
      }),
    ),
  ])
}

it('moves leadership to the preferred replica if it is in sync and up', () => {
  const state = stateOf([
    { replicas: [1, 2], isr: [1, 2], leader: 2 },
    { replicas: [1, 2], isr: [1, 2], leader: 1 },
    { replicas: [1, 2], isr: [2], leader: 2 },
    { replicas: [3, 2], isr: [3, 2], leader: 2 },
  ])
  const { records, response } = electPreferredLeaders(state)
  expect(summary(records)).toEqual([{ kind: 'partitionChange', topicId: TOPIC, partitionId: 0, leader: 1 }])
  expect(response.hasMore).toBe(false)
  state.apply(records)
  expect(misplacedLeaders(state.image).next().done).toBe(true)
})

it('limits the number of elections in one operation', () => {
  const state = stateOf(new Array(ELECTIONS_TOGETHER_MAX + 1).fill({ replicas: [1, 2], isr: [1, 2], leader: 2 }))
  const first = electPreferredLeaders(state)
  expect([first.records.length, first.response.hasMore]).toEqual([ELECTIONS_TOGETHER_MAX, true])
  state.apply(first.records)
  expect(electPreferredLeaders(state).records).toHaveLength(1)
})

it('elects an out-of-sync replica once the topic allows unclean elections', () => {
  const state = stateOf([{ replicas: [2, 3], isr: [3], leader: -1 }])
  expect([hasLeaderless(state.image), electUncleanLeaders(state).records]).toEqual([true, []])
  const setting = { resourceType: ConfigResourceType.TOPIC, resourceName: 'foo' }
  state.apply([metadataRecord('config', 0, { ...setting, name: 'unclean.leader.election.enable', value: 'true' })])
  state.apply(electUncleanLeaders(state).records)
  expect(state.image.topicsById.get(TOPIC)!.partitions[0]).toMatchObject({
    leader: 2,
    isr: [2],
    leaderRecoveryState: 1,
  })
  expect(hasLeaderless(state.image)).toBe(false)
})
