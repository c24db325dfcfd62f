// @module-tag slow
import { asExtension, extensionIn } from '@ottla/protocol'
import { electLeadersApi } from '@ottla/protocol/messages'
import { electionCandidates, electionOptions } from '@ottla/protocol/records'
import { expect, it } from 'vitest'
import { range, TieredStage, TOPIC } from '../testing/tiered-stage.ts'

/** Leaves the brokers 2 and 3 out of sync with 3 and 7 records, and the leader 4 running alone with 9. */
function withStaleReplicas(isAutomatic: boolean, body: (stage: TieredStage) => Promise<void>): Promise<void> {
  const topic = { 'remote.storage.enable': 'false', 'unclean.leader.election.enable': String(isAutomatic) }
  return TieredStage.play({ replicas: [4, 2, 3], topic }, async (stage) => {
    const { cluster, world } = stage
    for (const [id, count] of [
      [2, 3],
      [3, 4],
    ] as const) {
      await stage.write(count)
      await world.sleep(1_000)
      await cluster.stop([id])
    }
    await stage.write(2)
    cluster.node(4).kill()
    await cluster.start([2, 3])
    await body(stage)
  })
}

const leaderOf = async (stage: TieredStage) => (await stage.describe()).partitions[0]!.leaderId

async function elect(stage: TieredStage, leaderId: number) {
  await stage.cluster.until('the partition has no leader', async () => (await leaderOf(stage)) === -1)
  const ask = (topicPartitions: [] | null) => {
    const unknownTags = asExtension(electionOptions, { leaderId, wantsCandidates: true })
    return stage.ask(1, electLeadersApi, { electionType: 1, topicPartitions, timeoutMs: 10_000, unknownTags })
  }
  const { replicas } = extensionIn(electionCandidates, await ask([]))!
  await ask(null)
  await stage.world.sleep(1_000)
  return replicas.map(({ brokerId, logEndOffset, isChosen }) => [brokerId, logEndOffset, isChosen])
}

it('an automatic unclean election takes the longest log instead of the first replica', () =>
  withStaleReplicas(true, async (stage) => {
    await stage.cluster.until('there is a new leader', async () => [2, 3].includes(await leaderOf(stage)))
    await stage.settle()
    expect(await stage.readAll()).toEqual(range(0, 7))
  }))

it("an operator's election waits for the logs, and shows them first", () =>
  withStaleReplicas(false, async (stage) => {
    expect(await elect(stage, -1)).toEqual([
      [4, -1, false],
      [2, 3, false],
      [3, 7, true],
    ])
    expect(await stage.readAll()).toEqual(range(0, 7))
  }))

it('an operator can elect a shorter log, and the longer one sets its records aside', () =>
  withStaleReplicas(false, async (stage) => {
    await elect(stage, 2)
    expect(await stage.readAll()).toEqual(range(0, 3))
    const { node } = stage.cluster.node(3)
    const names = (await node.platform.disk.list('/data')).map(({ name }) => name.replace(/\.\d+\.0*/, ' '))
    expect(names).toContain(`${TOPIC}-0 3.committed.truncated`)
    expect(node.metric('kafka_log_committed_truncations_total')).toBe(1)
    expect(node.metric('kafka_log_truncated_committed_bytes')).toBeGreaterThan(400)
  }))
