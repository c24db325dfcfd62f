import { errorNameOf } from '@ottla/protocol'
import { listOffsetsApi } from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { TieredStage, TOPIC } from '../testing/tiered-stage.ts'

const options = { partitionCount: 2, topic: { 'remote.storage.enable': 'false' } }

describe('a partition with one replica', { tags: 'slow' }, () => {
  it('keeps records deleted if the power fails right after the response', () =>
    TieredStage.play(options, async (stage) => {
      await stage.write(4)
      await stage.restart()
      await stage.deleteRecords(2)
      stage.cluster.node(1).crash()
      await stage.cluster.start([1])
      await stage.settle()
      expect(await stage.readAll()).toEqual([2, 3])
    }))

  it('logs the reads of a damaged batch once, and does not fail the lookups of other partitions', () =>
    TieredStage.play(options, async (stage) => {
      await stage.write(7)
      await stage.write(1, { partition: 1 })
      await stage.restart()
      const { disk } = stage.cluster.node(1).node.platform
      const file = await disk.open(`/data/${TOPIC}-0/${'0'.repeat(20)}.log`, 'create')
      await file.write([Uint8Array.of(0x40)], 8)
      for (let count = 0; count < 5; count += 1) expect(await stage.fetchOffsets(0)).toBe('KAFKA_STORAGE_ERROR')
      const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, timestamp: 0 }))
      const { topics } = await stage.ask(1, listOffsetsApi, { replicaId: -1, topics: [{ name: TOPIC, partitions }] })
      expect({
        errors: topics[0]!.partitions.map(({ errorCode }) => errorNameOf(errorCode)),
        logged: stage.world.log.lines().filter(({ message }) => message === 'read failed').length,
      }).toEqual({ errors: ['KAFKA_STORAGE_ERROR', 'NONE'], logged: 1 })
    }))
})
