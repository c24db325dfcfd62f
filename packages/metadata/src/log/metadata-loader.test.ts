import { World } from '@ottla/platform/simulated'
import { joinBytes } from '@ottla/protocol'
import { expect, it } from 'vitest'
import { MetadataDelta } from '../image/delta.ts'
import { EMPTY_IMAGE, type MetadataImage } from '../image/image.ts'
import { type MetadataRecord, metadataRecord } from '../records/record.ts'
import { MemoryMetadataLog } from '../testing/memory-metadata-log.ts'
import { MetadataLoader } from './metadata-loader.ts'
import { encodeRecords } from './record-batch.ts'
import { type Replayed, replayLog } from './replay.ts'
import { snapshotBatches } from './snapshot.ts'

const feature = (name: string): MetadataRecord => metadataRecord('featureLevel', 0, { name, featureLevel: 1 })
const begin = metadataRecord('beginTransaction', 0, {})
const end = metadataRecord('endTransaction', 0, {})
const abort = metadataRecord('abortTransaction', 0, {})

const batch = (baseOffset: number, ...records: MetadataRecord[]) =>
  encodeRecords(records, { baseOffset, epoch: 3, timestampMs: 1, hasTransactions: false }).bytes

function setUp(
  found: Pick<Replayed, 'image' | 'openTransaction'> = { image: EMPTY_IMAGE, openTransaction: undefined },
) {
  const { logger } = new World(1).node('a').platform
  const loaded: [number, number][] = []
  const onLoaded = (image: MetadataImage, sizeBytes: number) => loaded.push([image.offset, sizeBytes])
  return { loader: new MetadataLoader(found, { onLoaded, logger }), loaded }
}

const featuresOf = ({ features }: MetadataImage) => [...features.keys()]

it('builds an image for each commit, and publishes the images in order', async () => {
  const { loader, loaded } = setUp()
  const seen: [number, number][] = []
  loader.published.subscribe((image, { base }) => {
    seen.push([base.offset, image.offset])
  })
  const [first, second] = [batch(0, feature('a'), feature('b')), batch(2, feature('c'))]
  loader.committed(first)
  loader.committed(second)
  expect(featuresOf(loader.image)).toEqual(['a', 'b', 'c'])
  expect(loader.published.image).toBe(EMPTY_IMAGE)
  await loader.whenPublished()
  expect(loader.published.image).toBe(loader.image)
  expect(seen).toEqual([
    [-1, 1],
    [1, 2],
  ])
  expect(loaded).toEqual([
    [1, first.length],
    [2, second.length],
  ])
})

it('hides a metadata transaction until it ends, and discards an aborted one', async () => {
  const { loader, loaded } = setUp()
  loader.committed(batch(0, begin, feature('a')))
  loader.committed(batch(2, feature('b')))
  expect([loader.hasOpenTransaction, featuresOf(loader.image), loaded]).toEqual([true, [], []])
  loader.committed(batch(3, end))
  expect([loader.hasOpenTransaction, featuresOf(loader.image), loader.image.offset]).toEqual([false, ['a', 'b'], 3])
  loader.committed(batch(4, begin, feature('c')))
  loader.committed(batch(6, abort, feature('d')))
  expect(featuresOf(loader.image)).toEqual(['a', 'b', 'd'])
})

it('continues a transaction that was open when the node started', async () => {
  const log = new MemoryMetadataLog()
  await log.append(batch(0, feature('a'), begin, feature('b')))
  const { loader } = setUp(await replayLog(log))
  expect([loader.hasOpenTransaction, featuresOf(loader.image)]).toEqual([true, ['a']])
  loader.committed(batch(3, feature('c'), end))
  expect(featuresOf(loader.image)).toEqual(['a', 'b', 'c'])
})

it('throws for records that cannot be replayed', () => {
  const { loader } = setUp()
  expect(() => loader.committed(batch(0, end))).toThrow('no transaction to end')
})

it('reuses the image that the leader prepared if its batches are committed next', () => {
  const { loader } = setUp()
  const batches = batch(0, feature('a'))
  const delta = new MetadataDelta(loader.image)
  delta.replay(feature('a'))
  const image = delta.image({ offset: 0, epoch: 3, timestampMs: 1 })
  loader.prepare({ batches, image, delta })
  loader.committed(batches)
  expect(loader.image).toBe(image)
  // A different leader's batch is committed instead of the prepared one.
  loader.prepare({ batches: batch(1, feature('b')), image, delta })
  loader.committed(batch(1, feature('c')))
  expect(featuresOf(loader.image)).toEqual(['a', 'c'])
})

it('restores a snapshot and publishes its differences from the previous image', async () => {
  const ahead = setUp().loader
  ahead.committed(batch(0, feature('a'), feature('b')))
  const snapshot = joinBytes([...snapshotBatches(ahead.image, 1)])
  const { loader } = setUp()
  loader.committed(batch(0, feature('old'), begin))
  loader.restore({ offset: 2, epoch: 3 }, snapshot)
  expect([featuresOf(loader.image), loader.image.offset, loader.hasOpenTransaction]).toEqual([['a', 'b'], 1, false])
  loader.committed(batch(2, feature('c')))
  await loader.whenPublished()
  expect(featuresOf(loader.published.image)).toEqual(['a', 'b', 'c'])
  expect(() => loader.restore({ offset: 9, epoch: 3 }, snapshot.subarray(0, 90))).toThrow('after the last whole batch')
  expect(loader.image.offset).toBe(2)
})
