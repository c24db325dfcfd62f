import { World } from '@ottla/platform/simulated'
import { describe, expect, it } from 'vitest'
import { NO_PARTITIONS, type TopicPartitions } from '../consumer/partitions.ts'
import { allPartitions, unionOf, without } from './partition-sets.ts'
import { assignSimply } from './simple-assignor.ts'

const countOf = (set: TopicPartitions) => [...set.values()].reduce((sum, { size }) => sum + size, 0)

function assign(
  subscriptions: readonly (readonly string[])[],
  topics: TopicPartitions,
  before?: Map<string, TopicPartitions>,
) {
  const members = subscriptions.map((topicIds, index) => ({
    memberId: `m${index}`,
    topicIds: new Set(topicIds),
    current: before?.get(`m${index}`) ?? NO_PARTITIONS,
  }))
  return assignSimply(members, topics)
}

describe('the simple assignor', () => {
  it('assigns every partition and gives every member a partition, evenly, as the group changes', () => {
    const { random } = new World('assignor')
    let before: Map<string, TopicPartitions> | undefined
    for (let round = 0; round < 500; round += 1) {
      const topics = new Map(['a', 'b'].map((name) => [name, allPartitions(1 + random.integer(8))]))
      const subscriptions = Array.from({ length: 1 + random.integer(30) }, () => ['a', 'b'])
      before = assign(subscriptions, topics, before)
      const loads = [...before.values()].map(countOf)
      expect(unionOf(before.values())).toEqual(topics)
      expect(Math.min(...loads)).toBeGreaterThan(0)
      expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(1)
      if (subscriptions.length <= countOf(topics)) expect(loads.reduce((sum, load) => sum + load)).toBe(countOf(topics))
    }
  })

  it('moves only the partitions that a new member needs', () => {
    const topics = new Map([['a', allPartitions(12)]])
    const before = assign([['a'], ['a'], ['a']], topics)
    const after = assign([['a'], ['a'], ['a'], ['a']], topics, before)
    expect([...after].map(([id, own]) => countOf(without(own, before.get(id) ?? NO_PARTITIONS)))).toEqual([0, 0, 0, 3])
  })

  it('assigns only topics that a member subscribes to', () => {
    const topics = new Map([
      ['a', allPartitions(2)],
      ['b', allPartitions(1)],
    ])
    const assigned = assign([['a'], ['a', 'b'], ['b'], []], topics)
    expect([...assigned.values()].map((own) => [...own].map(([name, set]) => `${name}${[...set]}`).join())).toEqual([
      'a0',
      'a1,b0',
      'b0',
      '',
    ])
  })
})
