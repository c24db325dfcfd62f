import { World } from '@ottla/platform/simulated'
import { describeQuorumApi, removeRaftVoterApi, voteApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { describe, expect, it } from 'vitest'
import { DEFAULT_RAFT_CONFIG } from './config.ts'
import { QuorumDriver } from './driver.ts'
import type { QuorumListener } from './quorum-listener.ts'
import { recordsIn } from './record-bytes.ts'
import { MemoryDisk, MemoryFiles } from './testing/memory-files.ts'

/** A single-voter quorum that records the calls to its listener. */
class Alone {
  readonly world = new World('alone')
  readonly disk = new MemoryDisk()
  heard: string[] = []
  driver!: QuorumDriver

  async start(): Promise<void> {
    const platform = this.world.node('node').restart()
    const files = new MemoryFiles(this.disk, { ...platform, latencyMs: [1, 1] })
    const endpoints = [{ name: 'CONTROLLER', host: 'node', port: 1 }]
    const self = { id: 1, directoryId: 'b3R0bGEAAAFAAAAAAAAAAQ' }
    this.heard = []
    this.driver = await QuorumDriver.open({
      ...platform,
      self,
      config: DEFAULT_RAFT_CONFIG,
      listenerName: 'CONTROLLER',
      endpoints,
      bootstrapServers: [],
      clusterId: 'ours',
      staticVoters: [{ ...self, endpoints, kraftVersions: { min: 0, max: 1 } }],
      canVote: true,
      log: files,
      quorumState: files,
      transport: { send: () => Promise.reject(new Error('there is no other node')) },
    })
    const listener: QuorumListener = {
      snapshot: ({ offset }) => this.heard.push(`snapshot ${offset}`),
      committed: (batches) => this.heard.push(`committed ${recordsIn(batches)!.endOffset}`),
      becameLeader: (epoch) => this.heard.push(`leads ${epoch}`),
      resigned: ({ errorName }) => this.heard.push(`resigned ${errorName}`),
    }
    this.driver.start(listener)
  }

  append(epoch: number) {
    const baseOffset = this.driver.nextOffset
    const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch: epoch })
    builder.append(0, null, new Uint8Array(3))
    return this.driver.append({ epoch, baseOffset, batches: builder.buildSync() })
  }
}

describe('QuorumDriver', () => {
  it('commits what a sole voter has synced, and starts a new epoch after each restart', async () => {
    const alone = new Alone()
    await alone.world.run(async () => {
      await alone.start()
      await alone.world.sleep(100)
      expect(alone.heard).toEqual(['committed 1', 'leads 1'])
      expect(await alone.append(1)).toEqual({ kind: 'committed' })
      expect(await alone.driver.append({ epoch: 1, baseOffset: 2, batches: new Uint8Array(0) })).toEqual({
        kind: 'committed',
      })
      expect(alone.heard.at(-1)).toBe('committed 2')

      await alone.start()
      await alone.world.sleep(100)
      expect(alone.heard.at(-1)).toBe('leads 2')
      expect(alone.heard.at(-2)).toBe('committed 3')
    })
  })

  it('rejects appends while the disk is full, stays leader, and recovers when there is space', async () => {
    const alone = new Alone()
    await alone.world.run(async () => {
      await alone.start()
      await alone.world.sleep(100)
      alone.disk.failureProbability = 1
      expect(await alone.append(1)).toMatchObject({ kind: 'refused', error: { errorName: 'KAFKA_STORAGE_ERROR' } })
      await alone.world.sleep(10_000)
      expect(await alone.append(1)).toMatchObject({ kind: 'refused', error: { errorName: 'KAFKA_STORAGE_ERROR' } })
      alone.disk.failureProbability = 0
      expect(await alone.append(1)).toEqual({ kind: 'committed' })
      expect(alone.heard).toEqual(['committed 1', 'leads 1', 'committed 2'])
    })
  })

  it('describes the quorum, and writes the static voters to the log on upgrade', async () => {
    const alone = new Alone()
    await alone.world.run(async () => {
      await alone.start()
      await alone.world.sleep(100)
      const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
      const description = await alone.driver.answer(describeQuorumApi, { topics })
      const replicaId = 1
      expect(description).toMatchObject({
        topics: [{ partitions: [{ leaderId: 1, highWatermark: 1, currentVoters: [{ replicaId, logEndOffset: 1 }] }] }],
        nodes: [{ nodeId: 1, listeners: [{ host: 'node', port: 1 }] }],
      })

      const itself = { clusterId: null, voterId: 1, voterDirectoryId: 'b3R0bGEAAAFAAAAAAAAAAQ' }
      expect(await alone.driver.answer(removeRaftVoterApi, itself)).toMatchObject({ errorCode: 35 })
      await alone.driver.upgrade(1, { isDryRun: true })
      expect(alone.driver.nextOffset).toBe(1)
      await alone.driver.upgrade(1)
      expect(alone.driver.nextOffset).toBe(3)
      await expect(alone.driver.upgrade(0)).rejects.toThrow('kraft.version is 1 and cannot be lowered')
      expect(await alone.driver.answer(removeRaftVoterApi, itself)).toMatchObject({ errorCode: 127 })
    })
  })

  it('rejects requests from another cluster, and all requests after stopping', async () => {
    const alone = new Alone()
    await alone.world.run(async () => {
      await alone.start()
      const request = voteApi.request.create({ clusterId: 'theirs' })
      expect(await alone.driver.answer(voteApi, request)).toEqual({ errorCode: 104 })
      expect(await alone.driver.answer(voteApi, { ...request, clusterId: null })).toEqual({ errorCode: 42 })
      await alone.driver.stop(1000)
      expect(await alone.driver.answer(voteApi, request)).toEqual({ errorCode: 8 })
      expect(await alone.append(1)).toMatchObject({ kind: 'refused', error: { errorName: 'BROKER_NOT_AVAILABLE' } })
    })
  })
})
