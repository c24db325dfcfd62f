import { describe, expect, it } from 'vitest'
import type { TopicView } from '../topic-view.ts'
import { TopicHashes } from './topic-hash.ts'

const ID = 'pwaWEBUfQ92moguqbHHxqw'

/** Builds a `TopicView` from the replica racks of each partition, by topic name. */
function viewOf(topics: Map<string, string[][]>): TopicView {
  return {
    version: 1,
    byName: (name) => {
      const partitions = topics.get(name)
      return partitions === undefined ? undefined : { id: ID, partitionCount: partitions.length }
    },
    nameOf: () => undefined,
    names: () => topics.keys(),
    racksOf: (name) => topics.get(name) ?? [],
  }
}

describe('the hash of topics', () => {
  const topics = new Map([
    ['cg-t', [[], [], [], [], [], []]],
    ['tópic', [['b', 'a'], ['a']]],
  ])

  it('matches the hash that Kafka 4.3 writes for the same topics', () => {
    const hashes = new TopicHashes(() => viewOf(topics))
    expect(hashes.ofAll(['cg-t'])).toBe(7911588654879325192n)
    expect(hashes.ofAll(['tópic'])).toBe(742243767776365108n)
  })

  it('ignores order and unknown topics, and is 0 for no topics', () => {
    const hashes = new TopicHashes(() => viewOf(topics))
    expect(hashes.ofAll(['tópic', 'cg-t', 'x'])).toBe(hashes.ofAll(['cg-t', 'tópic']))
    expect(hashes.ofAll(['x'])).toBe(0n)
  })

  it('is cached until the topic is invalidated', () => {
    const changing = new Map(topics)
    const hashes = new TopicHashes(() => viewOf(changing))
    const before = hashes.ofAll(['cg-t'])
    changing.set('cg-t', [[]])
    expect(hashes.ofAll(['cg-t'])).toBe(before)
    hashes.forget(['cg-t'])
    expect(hashes.ofAll(['cg-t'])).not.toBe(before)
  })
})
