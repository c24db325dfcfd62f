import { readFileSync } from 'node:fs'
import { replaceContent } from '@ottla/platform'
import { SeededRandom } from '@ottla/platform/simulated'
import { newUuid } from '@ottla/protocol'
import { describe, expect, it } from 'vitest'
import { orders, testPlatform, testSegment } from '../testing/test-segments.ts'
import { changeState, decodeRemoteMetadata, encodeRemoteMetadata, metadataPartitionOf } from './events.ts'
import { isInLineage } from './lineage.ts'
import { RemoteMetadata } from './remote-metadata.ts'
import type { RemoteSegment, SegmentState } from './remote-segment.ts'
import { loadMetadataSnapshot, saveMetadataSnapshot } from './snapshot.ts'

const random = new SeededRandom(7)
const template = testSegment(0, 0).segment
const by = { brokerId: template.brokerId, nowMs: template.eventTimestampMs }
const toEpochs = (starts: Record<number, number>) =>
  Object.entries(starts).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset }))

function segmentOf(
  startOffset: number,
  endOffset: number,
  starts: Record<number, number> = { 0: startOffset },
): RemoteSegment {
  return { ...template, id: newUuid(random), startOffset, endOffset, epochs: toEpochs(starts) }
}

function stateWith(...segments: RemoteSegment[]) {
  const metadata = new RemoteMetadata()
  for (const segment of segments) metadata.apply({ type: 'segment', segment }, metadata.nextOffset)
  const move = (segment: RemoteSegment, state: SegmentState) =>
    metadata.apply(changeState(segment, state, by), metadata.nextOffset)
  return { metadata, move, partition: metadata.partition(orders)! }
}

describe('records of the metadata topic', () => {
  it('go to the partition that Kafka chooses', () => {
    const lines = readFileSync(new URL('../../testdata/partitioner.jsonl', import.meta.url), 'utf8')
      .trim()
      .split('\n')
    for (const vector of lines.map((line) => JSON.parse(line)))
      expect(metadataPartitionOf(vector, vector.partitions)).toBe(vector.metadataPartition)
  })

  it('are rejected if they are cut short or describe no segment', () => {
    const value = encodeRemoteMetadata({ type: 'segment', segment: template })
    const backwards = encodeRemoteMetadata({ type: 'segment', segment: segmentOf(5, 4) })
    for (const bytes of [value.subarray(0, 40), backwards, Buffer.from('hello')])
      expect(() => decodeRemoteMetadata(bytes)).toThrow('is invalid')
  })
})

describe('the segments of a partition', () => {
  // A leader of epoch 0 copied up to 182. An unclean election then continued at 68 in epoch 1.
  const [early, losing, winning] = [segmentOf(0, 60), segmentOf(61, 182), segmentOf(61, 99, { 0: 61, 1: 68 })]
  const lineage = { epochs: toEpochs({ 0: 0, 1: 68 }), logEndOffset: 150 }

  it('are found by leader epoch and offset, and the later copy wins', () => {
    const { partition } = stateWith(early, losing, winning)
    const found = [
      partition.find(0, 60),
      partition.find(0, 65),
      partition.find(0, 70),
      partition.find(1, 70),
      partition.find(1, 100),
    ]
    expect(found).toEqual([early, winning, losing, winning, undefined])
  })

  it('count only as far as they agree with the lineage', () => {
    expect([early, losing, winning].map((segment) => isInLineage(segment, lineage))).toEqual([true, false, true])
    expect(isInLineage(winning, { epochs: toEpochs({ 1: 80 }), logEndOffset: 150 })).toBe(true)
    expect(isInLineage(winning, { ...lineage, logEndOffset: 99 })).toBe(false)
    expect(stateWith(early, losing).partition.copiedUpTo(lineage)).toEqual({ offset: 67, epoch: 0 })
    expect(stateWith(early, losing, winning).partition.copiedUpTo(lineage)).toEqual({ offset: 99, epoch: 1 })
  })

  it('no longer count as copied once their deletion has started', () => {
    const { partition, move } = stateWith(early)
    expect([move(early, 'delete-started'), move(early, 'copy-finished')]).toEqual([true, false])
    expect([partition.copiedUpTo(lineage), partition.find(0, 5), partition.highestOffset(0)]).toEqual([
      undefined,
      undefined,
      60,
    ])
    expect([move(early, 'delete-finished'), move(early, 'delete-started')]).toEqual([true, false])
  })

  it('can be deleted while they are iterated', () => {
    const segments = Array.from({ length: 50 }, (_, index) => segmentOf(index >> 1, 30))
    const { partition, move } = stateWith(...segments)
    const seen: RemoteSegment[] = []
    for (const segment of partition.segments()) {
      if (seen.push(segment) % 3 !== 0)
        for (const state of ['delete-started', 'delete-finished'] as const) move(segment, state)
    }
    expect(seen).toEqual(segments)
  })

  it('match a simple model through random changes and snapshots', { tags: 'slow' }, async () => {
    const { disk, logger } = testPlatform()
    const location = { disk, path: '/snapshot', metadataTopicId: orders.topicId }
    let metadata = new RemoteMetadata()
    const model: RemoteSegment[] = []
    const next = {
      'copy-started': 'copy-finished',
      'copy-finished': 'delete-started',
      'delete-started': 'delete-finished',
    } as const
    for (let step = 0; step < 4000; step += 1) {
      if (model.length === 0 || random.float() < (step < 2000 ? 0.5 : 0.1)) {
        const start = 2 ** 40 + step - random.integer(20)
        const starts = random.float() < 0.3 ? { 3: start, 4: start + 2 } : { 3: start }
        const segment = { ...segmentOf(start, start + 9, starts), state: 'copy-started' as const }
        model.push(segment)
        expect([0, 1].map(() => metadata.apply({ type: 'segment', segment }, step))).toEqual([true, false])
      } else {
        const index = random.integer(model.length)
        const old = model[index]!
        const state = next[old.state as keyof typeof next]
        const changed = {
          ...old,
          state,
          customMetadata: random.float() < 0.5 ? new Uint8Array(random.bytes(random.integer(90))) : old.customMetadata,
        }
        model.splice(index, 1, ...(state === 'delete-finished' ? [] : [changed]))
        expect(metadata.apply(changeState(changed, state, by), step)).toBe(true)
      }
      if (step % 500 !== 499) continue
      await saveMetadataSnapshot(location, metadata)
      metadata = await loadMetadataSnapshot(location, logger)
      const partition = metadata.partition(orders)!
      expect(metadata.nextOffset).toBe(step + 1)
      expect([...partition.segments()]).toEqual(model.toSorted((a, b) => a.startOffset - b.startOffset))
      expect(partition.finishedBytes).toBe(
        model.filter(({ state }) => state === 'copy-finished').length * template.sizeBytes,
      )
    }
  })
})

describe('a snapshot', () => {
  it('is ignored with a warning if it is damaged or belongs to another metadata topic', async () => {
    const logged: string[] = []
    const { disk, logger } = testPlatform(logged)
    const location = { disk, path: '/snapshot', metadataTopicId: orders.topicId }
    const nextOffset = async (changes = {}) =>
      (await loadMetadataSnapshot({ ...location, ...changes }, logger)).nextOffset
    expect([await nextOffset(), logged.length]).toEqual([0, 0])
    await saveMetadataSnapshot(location, stateWith(template).metadata)
    expect([await nextOffset(), await nextOffset({ metadataTopicId: template.id })]).toEqual([1, 0])
    await replaceContent(disk, location.path, (await disk.readFile(location.path)).subarray(0, -1))
    expect([await nextOffset(), logged.length]).toEqual([0, 2])
  })
})
