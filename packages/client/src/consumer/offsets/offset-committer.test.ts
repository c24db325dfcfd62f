import { World } from '@ottla/platform/simulated'
import { type ErrorName, errorCodes } from '@ottla/protocol'
import { expect, it } from 'vitest'
import { StubCluster } from '../../testing/stub-cluster.ts'
import { OffsetCommitter } from './offset-committer.ts'

/** Commits while the group moves from generation 1 to 2, and returns the outcome and the generation of each request. */
function commit(errorName: ErrorName, { isJoining = true, losesPartition = false } = {}) {
  const world = new World(1)
  const { cluster } = new StubCluster(world.node('consumer').platform)
  const member = { isJoining, committer: { generationId: 1 }, learn: () => undefined }
  const place = { topic: 'orders', partition: 0 }
  let partition = { ...place, position: {} }
  const generations: number[] = []
  const send = async () => {
    generations.push(member.committer.generationId)
    const errorCode = member.committer.generationId === 1 ? errorCodes[errorName] : 0
    return { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode }] }] }
  }
  const parts = { cluster, link: { send }, membership: () => member, assigned: () => partition }
  const committer = new OffsetCommitter({ ...parts, groupId: 'billing', timeoutMs: 60_000 } as never)
  return world.run(async () => {
    const outcome = committer.commit([{ ...place, offset: 5, leaderEpoch: -1, metadata: '' }]).then(
      () => 'committed',
      (error) => error.errorName,
    )
    await world.sleep(1)
    Object.assign(member, { isJoining: false, committer: { generationId: 2 } })
    if (losesPartition) partition = { ...place, position: {} }
    return [await outcome, generations]
  })
}

it.each(['ILLEGAL_GENERATION', 'REBALANCE_IN_PROGRESS'] as const)('retries %s during a join', async (errorName) => {
  expect(await commit(errorName)).toEqual(['committed', [1, 2]])
})

it('does not retry for a partition that was lost and assigned again during the backoff', async () => {
  expect(await commit('ILLEGAL_GENERATION', { losesPartition: true })).toEqual(['ILLEGAL_GENERATION', [1]])
})

it('does not retry before the join, which may be waiting for this commit', async () => {
  expect(await commit('REBALANCE_IN_PROGRESS', { isJoining: false })).toEqual(['REBALANCE_IN_PROGRESS', [1]])
})
