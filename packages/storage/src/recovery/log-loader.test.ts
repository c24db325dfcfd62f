import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { damageFile, type FileDamage, fileDamages } from '@ottla/platform/testing'
import { BatchView, batches } from '@ottla/protocol/record'
import { describe, expect, test, vi } from 'vitest'
import type { LogConfig } from '../config.ts'
import { OffsetIndex } from '../indexes/offset-index.ts'
import type { OpenLogOptions, PartitionLog } from '../partition/partition-log.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import {
  fromClient,
  joined,
  openTestLog,
  readAll,
  testBatch,
  testEnvironment,
  testTimestampMs,
} from '../testing/test-logs.ts'
import { readCommitted, testMarker } from '../testing/transactions.ts'

const folder = '/logs/t-0'
const small: Partial<LogConfig> = { segmentSizeBytes: 2_000, indexIntervalBytes: 300 }
const unclean = { wasCleanShutdown: false }

const nameOf = (baseOffset: number, kind: string) => `${folder}/${String(baseOffset).padStart(20, '0')}.${kind}`

async function open(node: SimulatedNode, options: Partial<Omit<OpenLogOptions, 'config'>> = {}): Promise<PartitionLog> {
  return openTestLog(testEnvironment(node.platform, { recentBytesMax: 0 }), { ...options, config: small })
}

/** Runs `body` on a log of twenty batches in several segments that was closed cleanly. */
async function afterCleanStop(
  body: (node: SimulatedNode, written: Uint8Array, world: World) => Promise<void>,
): Promise<void> {
  await new World(11).runOn('a', async (node, world) => {
    const log = await open(node)
    for (let count = 0; count < 20; count += 1) {
      const producer = { producerId: count % 3, producerEpoch: 0, baseSequence: Math.floor(count / 3) * 4 }
      await log.append(testBatch(4, { ...producer, valueBytes: 100 }), {
        leaderEpoch: Math.floor(count / 8),
        origin: 'client',
      })
    }
    const { bytes } = await readAll(log)
    await log.close()
    await body(node, bytes, world)
  })
}

async function overwrite(node: SimulatedNode, path: string, change: (bytes: Uint8Array) => Uint8Array): Promise<void> {
  const bytes = change(node.disk.volume.content(path).slice())
  const file = await node.platform.disk.open(path, 'create')
  await file.truncate(0)
  await file.write([bytes], 0)
  await file.close()
}

const warnings = (world: World) => world.log.lines().filter((line) => line.level === 'warn')

test('recovers an empty log without opening a file, and then appends to it', () =>
  new World(11).runOn('a', async (node) => {
    await (await open(node)).close()
    const { disk } = node.platform
    const spies = [vi.spyOn(disk, 'open'), vi.spyOn(disk, 'readFile')]
    const log = await open(node, unclean)
    expect(spies.flatMap(({ mock }) => mock.calls.map(([path]) => path))).toEqual([])
    await log.append(testBatch(4), fromClient)
    await log.close()
    expect((await open(node)).logEndOffset).toBe(4)
  }))

describe('after a clean shutdown', () => {
  test('the log is unchanged and opens without scanning its batches', () =>
    afterCleanStop(async (node, written, world) => {
      const names = [...node.disk.volume.files()].map(({ path }) => path)
      const events = world.eventCount
      const log = await open(node)
      expect(world.eventCount - events).toBeLessThan(40)
      expect([log.logStartOffset, log.logEndOffset, log.producerCount]).toEqual([0, 80, 3])
      expect(log.epochs.map(({ startOffset }) => startOffset)).toEqual([0, 32, 64])
      expect((await readAll(log)).bytes).toEqual(written)
      await log.close()
      expect([...node.disk.volume.files()].map(({ path }) => path)).toEqual(names)
      expect(warnings(world)).toEqual([])
    }))

  test('appends continue with the same offsets, sequences and segment', () =>
    afterCleanStop(async (node) => {
      const log = await open(node)
      const { segmentCount } = log
      const again = testBatch(4, { producerId: 1, producerEpoch: 0, baseSequence: 24, valueBytes: 100 })
      expect(await log.append(again, fromClient)).toMatchObject({ isDuplicate: true, baseOffset: 76 })
      const gap = testBatch(1, { producerId: 1, producerEpoch: 0, baseSequence: 29 })
      expect((await log.append(gap, fromClient)).errorName).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
      expect((await log.append(testBatch(1), fromClient)).baseOffset).toBe(80)
      expect(log.segmentCount).toBe(segmentCount)
    }))

  test('a missing or corrupt index is rebuilt', () =>
    afterCleanStop(async (node, written, world) => {
      const { volume } = node.disk
      const paths = [...volume.files()].map(({ path }) => path).filter((path) => /index$/.test(path))
      const before = paths.map((path) => volume.content(path))
      let turn = 0
      for (const path of paths) {
        turn += 1
        if (turn % 3 === 0) await node.platform.disk.remove(path)
        else if (turn % 3 === 1)
          await overwrite(node, path, (bytes) => bytes.subarray(0, Math.max(bytes.length - 3, 1)))
        else await overwrite(node, path, (bytes) => joined([bytes, new Uint8Array(24).fill(0xff)]))
      }
      const log = await open(node)
      expect((await readAll(log, { maxBytes: 300 })).bytes).toEqual(written)
      for (let offset = 0; offset < 80; offset += 1)
        await log.read({ offset, maxBytes: 1, minOneBatch: true, upTo: 'log-end' })
      await log.offsetForTimestamp(1)
      await log.append(testBatch(1, { timestampMs: 0 }), fromClient)
      await log.close()
      expect(warnings(world).every(({ message, fields }) => /index is/.test(message) && fields.path)).toBe(true)
      expect(warnings(world).length).toBeGreaterThan(2)
      const after = paths.map((path) => volume.content(path))
      // The last segment's indexes may have gained an entry.
      expect(after.slice(0, -2)).toEqual(before.slice(0, -2))
    }))

  test('an index entry that does not point to a batch triggers a rebuild on the first read', () =>
    afterCleanStop(async (node, written, world) => {
      const path = nameOf(0, 'index')
      const before = node.disk.volume.content(path)
      await overwrite(node, path, (bytes) => bytes.map((byte, at) => (at === 15 ? byte ^ 0x15 : byte)))
      const log = await open(node)
      for (let offset = 0; offset < 80; offset += 1) {
        const { errorName, chunks } = await log.read({ offset, maxBytes: 1, minOneBatch: true, upTo: 'log-end' })
        expect(errorName).toBe('NONE')
        const batch = new BatchView(joined(chunks))
        expect([batch.baseOffset <= offset, batch.lastOffset >= offset, batch.isCrcValid()]).toEqual([true, true, true])
      }
      expect((await readAll(log)).bytes).toEqual(written)
      expect(node.disk.volume.content(path)).toEqual(before)
      expect(warnings(world).map(({ fields }) => fields.path)).toEqual([path])
    }))

  test.each(['first', 'last'] as const)(
    'the last time index entry of the %s segment is verified against its batch once',
    (which) =>
      afterCleanStop(async (node, _, world) => {
        const paths = [...node.disk.volume.files()].map(({ path }) => path).filter((path) => /timeindex$/.test(path))
        const path = paths.sort().at(which === 'first' ? 0 : -1)!
        const before = node.disk.volume.content(path)
        await overwrite(node, path, (bytes) => bytes.map((byte, at) => (at === bytes.length - 9 ? byte | 0x20 : byte)))
        expect(node.disk.volume.content(path)).not.toEqual(before)
        const log = await open(node)
        const youngest = (await log.offsetForMaxTimestamp())!.timestampMs
        expect(youngest).toBe(testTimestampMs + 3)
        expect(await log.offsetForTimestamp(youngest + 1)).toBeUndefined()
        expect(warnings(world).map(({ message, fields }) => [message, fields.path])).toEqual([
          ['index has a timestamp that its batch does not have; rebuilt', path],
        ])
        const events = world.eventCount
        await log.offsetForTimestamp(youngest + 1)
        expect(world.eventCount - events).toBeLessThan(4)
        await log.close()
        expect(node.disk.volume.content(path)).toEqual(before)
      }),
  )

  test.each([
    ['that is inactive', true],
    ['that is active', false],
  ])('an emptied time index hides no timestamp of a segment %s whose last batches have none', async (_, isLeft) => {
    await new World(12).runOn('a', async (node) => {
      const log = await openTestLog(testEnvironment(node.platform))
      await log.append(testBatch(1, { valueBytes: 5_000 }), fromClient)
      for (let count = 0; count < 3; count += 1)
        await log.append(testBatch(1, { timestampMs: -1, valueBytes: 5_000 }), fromClient)
      if (isLeft) await log.roll()
      await log.close()
      await overwrite(node, nameOf(0, 'timeindex'), () => new Uint8Array(0))
      const again = await openTestLog(testEnvironment(node.platform))
      expect(await again.offsetForMaxTimestamp()).toMatchObject({ offset: 0, timestampMs: testTimestampMs })
      expect(await again.offsetForTimestamp(testTimestampMs)).toMatchObject({ offset: 0 })
    })
  })

  test('a time index is not rebuilt from a damaged log', () =>
    afterCleanStop(async (node, _, world) => {
      const path = nameOf(0, 'timeindex')
      await overwrite(node, path, (bytes) => bytes.map((byte, at) => (at === bytes.length - 9 ? byte | 0x20 : byte)))
      await overwrite(node, nameOf(0, 'log'), (bytes) => bytes.map((byte, at) => (at === 16 ? 9 : byte)))
      const before = node.disk.volume.content(path)
      const log = await open(node)
      await expect(log.offsetForTimestamp(testTimestampMs + 4)).rejects.toThrow('bad-magic at 0')
      expect(node.disk.volume.content(path)).toEqual(before)
      expect(warnings(world)).toEqual([])
    }))

  test.each([
    ['that is active', 6, false],
    ['that is inactive', 6, true],
    ['of one batch, which has none', 1, true],
  ])('the emptied index of a large segment %s is rebuilt', async (_, batchCount, isLeft) => {
    const world = new World(2)
    const node = world.node('a')
    const path = nameOf(0, 'index')
    const config = { maxMessageBytes: 2_000_000 }
    await world.run(async () => {
      const log = await openTestLog(testEnvironment(node.platform), { config })
      const valueBytes = 1_500_000 / batchCount
      for (let count = 0; count < batchCount; count += 1) await log.append(testBatch(1, { valueBytes }), fromClient)
      if (isLeft) await log.roll()
      await log.close()
      const before = node.disk.volume.content(path)
      expect(before.length > 0).toBe(batchCount > 1)
      await overwrite(node, path, () => new Uint8Array(0))
      const again = await openTestLog(testEnvironment(node.platform), { config })
      expect((await readAll(again, { offset: batchCount - 1 })).batches).toHaveLength(1)
      await again.close()
      expect(node.disk.volume.content(path)).toEqual(before)
      expect(warnings(world).map(({ message }) => message)).toEqual(batchCount > 1 ? ['index is empty; rebuilt'] : [])
    })
  })

  test('zeros of preallocated indexes are trimmed', () =>
    afterCleanStop(async (node, written) => {
      const path = nameOf(0, 'index')
      const before = node.disk.volume.content(path)
      await overwrite(node, path, (bytes) => joined([bytes, new Uint8Array(800)]))
      const log = await open(node)
      expect((await readAll(log)).bytes).toEqual(written)
      expect(OffsetIndex.decode(node.disk.volume.content(path), 1e6)!.encode()).toEqual(before)
    }))

  test('deleted files, temporary files, orphaned indexes and stray snapshots are removed', () =>
    afterCleanStop(async (node) => {
      const leftovers = [
        '00000000000000000000.log.deleted',
        'leader-epoch-checkpoint.tmp',
        '00000000000000000003.index',
        '00000000000000000003.snapshot',
        '00000000000000000900.snapshot',
      ]
      for (const name of leftovers) await overwriteNew(node, `${folder}/${name}`)
      await open(node)
      const left = [...node.disk.volume.files()].map(({ path }) => path.slice(folder.length + 1))
      for (const name of leftovers) expect(left).not.toContain(name)
    }))

  test('a corrupt producer snapshot is skipped, and the state is rebuilt from the batches', () =>
    afterCleanStop(async (node) => {
      const newest = [...node.disk.volume.files()]
        .map(({ path }) => path)
        .filter((path) => /snapshot$/.test(path))
        .at(-1)!
      await overwrite(node, newest, (bytes) => flipped(bytes, 12))
      const log = await open(node)
      expect(log.producerCount).toBe(3)
      const again = testBatch(4, { producerId: 1, producerEpoch: 0, baseSequence: 24, valueBytes: 100 })
      expect((await log.append(again, fromClient)).isDuplicate).toBe(true)
    }))

  test('a log that still ends in a partial batch is recovered', () =>
    afterCleanStop(async (node, written, world) => {
      const path = [...node.disk.volume.files()]
        .map((each) => each.path)
        .filter((each) => /log$/.test(each))
        .at(-1)!
      await overwrite(node, path, (bytes) => bytes.subarray(0, bytes.length - 1))
      const log = await open(node)
      expect(log.logEndOffset).toBe(76)
      expect((await readAll(log)).bytes).toEqual(written.subarray(0, log.sizeBytes))
      expect(warnings(world).length).toBeGreaterThan(0)
    }))
})

describe('after an unclean shutdown', () => {
  test.each([
    ['cut short', (bytes: Uint8Array) => bytes.subarray(0, bytes.length - 5), 76],
    ['followed by zeros', (bytes: Uint8Array) => joined([bytes, new Uint8Array(5_000)]), 80],
    ['followed by garbage', (bytes: Uint8Array) => joined([bytes, new Uint8Array(5_000).fill(0xa5)]), 80],
    ['with a flipped bit in its last batch', (bytes: Uint8Array) => flipped(bytes, bytes.length - 7), 76],
    ['empty', () => new Uint8Array(0), 72],
  ])('with the last segment %s, the log ends at its last valid batch', (_, damage, logEndOffset) =>
    afterCleanStop(async (node, written) => {
      await overwrite(node, nameOf(72, 'log'), damage)
      const log = await open(node, unclean)
      expect(log.logEndOffset).toBe(logEndOffset)
      expect((await readAll(log)).bytes).toEqual(written.subarray(0, log.sizeBytes))
      expect((await log.append(testBatch(1), fromClient)).baseOffset).toBe(logEndOffset)
      await log.close()
      const reopened = await open(node)
      expect(reopened.logEndOffset).toBe(logEndOffset + 1)
    }),
  )

  test('damage in the middle truncates everything after it', () =>
    afterCleanStop(async (node, written) => {
      await overwrite(node, nameOf(24, 'log'), (bytes) => flipped(bytes, 700))
      const log = await open(node, unclean)
      expect(log.logEndOffset).toBe(28)
      expect(log.epochs.at(-1)).toEqual({ epoch: 0, startOffset: 0 })
      expect((await readAll(log)).bytes).toEqual(written.subarray(0, log.sizeBytes))
      const logs = [...node.disk.volume.files()].filter(({ path }) => /log$/.test(path))
      expect(logs.length).toBe(log.segmentCount)
    }))

  test.each([
    ['an error where they were synced', 30, 'error'],
    ['a warning where a loss of power may have damaged what comes before them', 28, 'warn'],
  ] as const)('valid batches lost after damage are logged as %s', (_, recoveryPoint, wanted) =>
    afterCleanStop(async (node, written, world) => {
      await overwrite(node, nameOf(24, 'log'), (bytes) => flipped(bytes, 700))
      const log = await open(node, { ...unclean, recoveryPoint })
      const cuts = world.log.lines().filter(({ message }) => message.startsWith('log truncated'))
      expect(cuts.map(({ level }) => level)).toEqual([wanted])
      const cutBytes = written.length - log.sizeBytes
      const sizes = [...batches(written)].map(({ sizeBytes }) => sizeBytes)
      // The size of the valid batches that were truncated: all truncated bytes except the damaged batch.
      const wholeBytes = cutBytes - sizes[7]!
      expect(cuts.map(({ fields }) => fields)).toMatchObject([{ segment: 24, cutBytes, wholeBytes }])
    }),
  )

  test('segments below the recovery point are not checked', () =>
    afterCleanStop(async (node) => {
      await overwrite(node, nameOf(24, 'log'), (bytes) => flipped(bytes, 700))
      expect((await open(node, { ...unclean, recoveryPoint: 50 })).logEndOffset).toBe(80)
    }))

  test('epochs and producers are rebuilt from the batches', () =>
    afterCleanStop(async (node) => {
      for (const { path } of [...node.disk.volume.files()]) {
        if (/epoch|snapshot|index/.test(path)) await node.platform.disk.remove(path)
      }
      const log = await open(node, unclean)
      expect(log.epochs.map(({ epoch, startOffset }) => [epoch, startOffset])).toEqual([
        [0, 0],
        [1, 32],
        [2, 64],
      ])
      expect(log.producerCount).toBe(3)
    }))

  test('a producer snapshot from before the first segment is ignored', () =>
    afterCleanStop(async (node) => {
      for (const { path } of [...node.disk.volume.files()]) {
        if (/snapshot$/.test(path) || path.startsWith(`${folder}/00000000000000000000`))
          await node.platform.disk.remove(path)
      }
      const open77 = {
        producerId: 77,
        producerEpoch: 0,
        coordinatorEpoch: -1,
        lastTimestamp: testTimestampMs,
        currentTxnFirstOffset: 2,
        batches: [],
      }
      await overwriteNew(node, nameOf(4, 'snapshot'), encodeProducerSnapshot([open77], 1))
      const log = await open(node, unclean)
      expect(log.logStartOffset).toBeGreaterThan(4)
      log.advanceHighWatermark(80)
      expect(log.lastStableOffset).toBe(80)
      expect(log.producers().map(({ producerId }) => producerId)).not.toContain(77)
    }))

  test('the epochs of a lost tail do not apply to records written since', () =>
    afterCleanStop(async (node) => {
      await overwrite(node, `${folder}/leader-epoch-checkpoint`, () => {
        return new TextEncoder().encode('0\n4\n0 0\n1 32\n2 60\n3 72\n')
      })
      const log = await open(node, unclean)
      expect(log.epochs.map(({ epoch, startOffset }) => [epoch, startOffset])).toEqual([
        [0, 0],
        [1, 60],
        [2, 64],
      ])
    }))

  test('the log restarts at its start offset if no later record survives', () =>
    afterCleanStop(async (node) => {
      await overwrite(node, nameOf(0, 'log'), (bytes) => flipped(bytes, 100))
      const log = await open(node, { ...unclean, logStartOffset: 40 })
      expect([log.logStartOffset, log.logEndOffset, log.segmentCount]).toEqual([40, 40, 1])
      expect((await log.append(testBatch(1), fromClient)).baseOffset).toBe(40)
    }))

  test('overlapping segments are rejected', () =>
    afterCleanStop(async (node) => {
      await overwriteNew(node, nameOf(26, 'log'), node.disk.volume.content(nameOf(24, 'log')))
      await expect(open(node, unclean)).rejects.toMatchObject({ kind: 'corrupt' })
    }))
})

describe('a log that must not be truncated at corruption', () => {
  const guarded = { ...unclean, onDamage: 'reject' as const }
  const contents = (node: SimulatedNode) =>
    [...node.disk.volume.files()].map(({ path }) => [path, node.disk.volume.content(path)])

  test.each([
    ['in an earlier segment', 24, (bytes: Uint8Array) => flipped(bytes, 700), 28, 32],
    ['in the last segment', 72, (bytes: Uint8Array) => flipped(bytes, 100), 72, 76],
    ['in the length of a batch', 72, (bytes: Uint8Array) => flipped(bytes, 9), 72, 76],
    ['in the magic byte', 72, (bytes: Uint8Array) => flipped(bytes, 16), 72, 76],
    ['that left nothing of a segment', 24, () => new Uint8Array(0), 24, 36],
    ['that zeroed an earlier segment', 24, (bytes: Uint8Array) => new Uint8Array(bytes.length), 24, 36],
  ])('is rejected unchanged after a kill, with damage %s', (_, segment, damage, offset, whole) =>
    afterCleanStop(async (node) => {
      await overwrite(node, nameOf(segment, 'log'), damage)
      await overwriteNew(node, `${folder}/00000000000000000004.log.deleted`)
      const before = contents(node)
      const error = await open(node, guarded).catch((thrown: unknown) => thrown as Error)
      expect(error).toMatchObject({ kind: 'corrupt' })
      const { message } = error as Error
      expect(message).toContain(`${nameOf(segment, 'log')} is damaged at position`)
      expect(message).toContain(`offset ${offset} should be`)
      expect(message).toContain(`from offset ${whole} at position`)
      expect(contents(node)).toEqual(before)
    }),
  )

  test.each([
    ['cut short', (bytes: Uint8Array) => bytes.subarray(0, bytes.length - 5), 76],
    ['followed by zeros', (bytes: Uint8Array) => joined([bytes, new Uint8Array(5_000)]), 80],
    ['followed by garbage', (bytes: Uint8Array) => joined([bytes, new Uint8Array(5_000).fill(0xa5)]), 80],
    ['with damage in its last batch', (bytes: Uint8Array) => flipped(bytes, bytes.length - 7), 76],
    ['with a sector that was never written', (bytes: Uint8Array) => bytes.fill(0, 0, 512), 72],
  ])('is truncated after a crash if its end is %s', (_, damage, logEndOffset) =>
    afterCleanStop(async (node, written) => {
      await overwrite(node, nameOf(72, 'log'), damage)
      const log = await open(node, guarded)
      expect(log.logEndOffset).toBe(logEndOffset)
      expect((await readAll(log)).bytes).toEqual(written.subarray(0, log.sizeBytes))
    }),
  )

  test('is rejected after a clean shutdown, or if a snapshot extends beyond its end', () =>
    afterCleanStop(async (node) => {
      await overwrite(node, nameOf(72, 'log'), (bytes) => bytes.subarray(0, bytes.length - 5))
      await expect(open(node, { onDamage: 'reject' as const })).rejects.toThrow('the last shutdown was clean')
      await overwriteNew(node, `${folder}/00000000000000000078-0000000000.checkpoint`)
      const before = contents(node)
      await expect(open(node, guarded)).rejects.toThrow('a snapshot shows that it had records up to offset 78')
      expect(contents(node)).toEqual(before)
    }))
})

test('an I/O error while opening a log is reported as a disk failure', () =>
  afterCleanStop(async (node) => {
    node.disk.faults.add({ operations: ['list'], kind: 'io' })
    await expect(open(node)).rejects.toMatchObject({ kind: 'io' })
  }))

/**
 * Runs random appends, flushes, shutdowns and crashes against a model. The log must always be a byte-exact prefix of
 * the appends, including everything acknowledged before a kill or flushed before a machine crash. All derived state
 * must match the batches.
 */
describe('random workloads', { tags: 'slow' }, () => {
  test.each(Array.from({ length: 30 }, (_, index) => index))('seed %i', async (seed) => {
    const world = new World(seed)
    const node = world.node('a')
    const { random } = world
    /** The batches found at the last check, plus those appended since. */
    let certain: Uint8Array[] = []
    let sequences = new Map<number, number>()
    let recoveryPoint = 0
    let wasCleanShutdown = true
    await world.run(async () => {
      await node.platform.disk.makeDirectory(folder)
      for (const path of ['/', '/logs']) await node.platform.disk.syncDirectory(path)
    })
    for (let life = 0; life < 4; life += 1) {
      const environment = testEnvironment(node.platform, { recentBytesMax: random.pick([0, 3_000]), openFilesMax: 2 })
      const log = await world.run(() => openTestLog(environment, { wasCleanShutdown, recoveryPoint, config: small }))
      const found = await world.run(() => readAll(log, { maxBytes: random.pick([1, 1_000, 100_000]) }))
      found.batches.forEach((batch, index) => {
        const isSame = certain[index] !== undefined && Buffer.compare(batch.batchBytes, certain[index]) === 0
        expect({ index, isSame, isCrcValid: batch.isCrcValid() }).toEqual({ index, isSame: true, isCrcValid: true })
      })
      certain = certain.slice(0, found.batches.length)
      const { acknowledged } = await world.run(() => checkLog(log, found.batches))
      sequences = acknowledged

      let acknowledgedOffset = log.logEndOffset
      let flushedOffset = log.recoveryPoint
      let isRunning = true
      let isOutOfStep = false
      let outstanding: Promise<void>[] = []
      const work = async () => {
        for (let step = 0; step < 40 && isRunning; step += 1) {
          if (isOutOfStep) {
            // A write and all later ones failed, so the producers resume from the log's actual state.
            await Promise.all(outstanding)
            if (!isRunning) return
            isOutOfStep = false
            sequences = new Map()
            for (const batch of certain) {
              const view = new BatchView(batch)
              sequences.set(view.producerId, view.lastSequence + 1)
            }
          }
          const action = random.integer(10)
          if (action === 2)
            node.disk.faults.add({ operations: ['write', 'open'], path: /log$/, kind: 'full', times: 1 })
          if (action === 0) {
            const target = log.logEndOffset
            const isFlushed = await log.flush().then(
              () => true,
              (error: unknown) => {
                expect(error).toMatchObject({ kind: 'full' })
                return false
              },
            )
            if (!isRunning) return
            if (isFlushed) flushedOffset = Math.max(flushedOffset, target)
            if (random.chance(0.5)) recoveryPoint = log.recoveryPoint
            continue
          }
          if (action === 1) await world.sleep(random.between([0, 3]))
          if (!isRunning) return
          const waits: Promise<void>[] = []
          for (let count = random.integer(4); count >= 0; count -= 1) {
            const producerId = random.integer(3)
            const baseSequence = sequences.get(producerId) ?? 0
            const size = 1 + random.integer(5)
            const batch = testBatch(size, {
              producerId,
              producerEpoch: 0,
              baseSequence,
              valueBytes: random.integer(300),
              timestampMs: testTimestampMs + random.integer(1_000_000),
              compression: random.pick(['none', 'none', 'gzip'] as const),
            })
            sequences.set(producerId, baseSequence + size)
            certain.push(batch)
            const leaderEpoch = life * 2 + (step > 20 ? 1 : 0)
            const wait = log.append(batch, { leaderEpoch, origin: 'client' }).then((result) => {
              if (result.errorName === 'NONE') {
                acknowledgedOffset = result.lastOffset + 1
                return
              }
              expect(['KAFKA_STORAGE_ERROR', 'OUT_OF_ORDER_SEQUENCE_NUMBER']).toContain(result.errorName)
              certain.splice(certain.indexOf(batch), 1)
              isOutOfStep = true
            })
            waits.push(wait)
            outstanding.push(wait)
          }
          if (random.chance(0.7)) await Promise.all(waits)
        }
      }
      const working = work()
      const ending = random.pick(['kill', 'crash', 'stop'] as const)
      wasCleanShutdown = false
      if (ending === 'stop') {
        await world.run(async () => {
          await working
          node.disk.faults.clear()
          await log.close()
        })
        wasCleanShutdown = true
        recoveryPoint = log.recoveryPoint
        if (random.chance(0.5)) node.crash()
        else node.kill()
        flushedOffset = log.logEndOffset
        acknowledgedOffset = log.logEndOffset
      } else {
        await world.advance(random.between([0, 40]))
        isRunning = false
        if (ending === 'kill') node.kill()
        else node.crash()
      }
      outstanding = []
      node.disk.faults.clear()
      const atLeast = ending === 'crash' ? flushedOffset : acknowledgedOffset
      node.restart()
      const next = await world.run(() =>
        openTestLog(testEnvironment(node.platform), { wasCleanShutdown, recoveryPoint, config: small }),
      )
      expect(next.logEndOffset).toBeGreaterThanOrEqual(atLeast)
      // Kill a startup partway. Its partial work must not break the next startup.
      node.kill()
      node.restart()
      wasCleanShutdown = false
    }
  })
})

/** Asserts that the indexes, epochs and producers match the batches. Returns each producer's next sequence. */
async function checkLog(
  log: PartitionLog,
  batches: Awaited<ReturnType<typeof readAll>>['batches'],
): Promise<{ acknowledged: Map<number, number> }> {
  const acknowledged = new Map<number, number>()
  let expectedOffset = 0
  for (const batch of batches) {
    expect(batch.baseOffset).toBe(expectedOffset)
    expectedOffset = batch.lastOffset + 1
    expect(log.epochAt(batch.baseOffset)).toBe(batch.partitionLeaderEpoch)
    acknowledged.set(batch.producerId, batch.lastSequence + 1)
    const { chunks } = await log.read({ offset: batch.lastOffset, maxBytes: 1, minOneBatch: true, upTo: 'log-end' })
    expect(chunks[0]).toEqual(batch.batchBytes)
  }
  expect(log.logEndOffset).toBe(expectedOffset)
  expect(log.producerCount).toBe(acknowledged.size)
  for (const [producerId, next] of acknowledged) {
    const gap = testBatch(1, { producerId, producerEpoch: 0, baseSequence: next + 1 })
    expect((await log.append(gap, fromClient)).errorName).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  }
  const probe = batches[Math.floor(batches.length / 2)]
  if (probe !== undefined) {
    const wanted = probe.maxTimestamp
    const first = batches.find((batch) => batch.maxTimestamp >= wanted)!
    const found = await log.offsetForTimestamp(wanted)
    expect(found!.offset >= first.baseOffset && found!.offset <= first.lastOffset).toBe(true)
  }
  return { acknowledged }
}

function flipped(bytes: Uint8Array, position: number): Uint8Array {
  bytes[position]! ^= 0x20
  return bytes
}

async function overwriteNew(node: SimulatedNode, path: string, bytes: Uint8Array = new Uint8Array(3)): Promise<void> {
  const file = await node.platform.disk.open(path, 'create')
  await file.write([bytes], 0)
  await file.close()
}

test.each(Array.from({ length: 40 }, (_, index) => index))(
  'an interrupted recovery of a compacted log leaves no gap (seed %i)',
  async (seed) => {
    const world = new World(seed)
    const node = world.node('a')
    const environment = () => testEnvironment(node.platform, { recentBytesMax: 0 })
    const config = { ...small, isCompacted: true }
    await world.run(async () => {
      const log = await openTestLog(environment(), { config })
      for (let count = 0; count < 20; count += 1) await log.append(testBatch(4, { valueBytes: 100 }), fromClient)
      const { bytes } = await readAll(log)
      await log.close()
      const damaged = new BatchView(bytes).sizeBytes
      await overwrite(node, nameOf(0, 'log'), (content) => {
        content[damaged + 80]! ^= 1
        return content
      })
      const file = await node.platform.disk.open(nameOf(0, 'log'), 'read-write')
      await file.sync()
      await file.close()
      for (const path of ['/', '/logs', folder]) await node.platform.disk.syncDirectory(path)
    })
    openTestLog(environment(), { ...unclean, config }).catch(() => undefined)
    await world.advance(world.random.between([0, 30]))
    if (seed % 2 === 0) node.kill()
    else node.crash()
    node.restart()
    await world.run(async () => {
      const log = await openTestLog(environment(), { ...unclean, config })
      expect(log.logEndOffset).toBe(4)
      expect((await readAll(log)).batches).toHaveLength(1)
    })
  },
)

test.each(Array.from({ length: 20 }, (_, index) => index))(
  'a power loss leaves no gap in a compacted log, where a follower would never refill it (seed %i)',
  async (seed) => {
    const world = new World(seed)
    const node = world.node('a')
    const environment = () => testEnvironment(node.platform, { recentBytesMax: 0 })
    const config = { ...small, isCompacted: true }
    await world.run(async () => {
      const log = await openTestLog(environment(), { config })
      for (const path of ['/', '/logs', folder]) await node.platform.disk.syncDirectory(path)
      for (let count = 0; count < 20; count += 1) await log.append(testBatch(4, { valueBytes: 100 }), fromClient)
    })
    node.crash()
    node.restart()
    await world.run(async () => {
      const log = await openTestLog(environment(), { ...unclean, config })
      const offsets = [...batches((await readAll(log)).bytes)].map(({ baseOffset }) => baseOffset)
      expect(offsets).toEqual(Array.from({ length: log.logEndOffset / 4 }, (_, index) => 4 * index))
    })
  },
)

test.each(Array.from({ length: 20 }, (_, index) => index))(
  'a power loss leaves no gap in a log that becomes compacted at the next startup (seed %i)',
  async (seed) => {
    const world = new World(seed)
    const node = world.node('a')
    const environment = () => testEnvironment(node.platform, { recentBytesMax: 0 })
    await world.run(async () => {
      const log = await openTestLog(environment(), { config: small })
      for (const path of ['/', '/logs', folder]) await node.platform.disk.syncDirectory(path)
      await Promise.all(Array.from({ length: 40 }, () => log.append(testBatch(4, { valueBytes: 100 }), fromClient)))
    })
    node.crash()
    node.restart()
    await world.run(async () => {
      const log = await openTestLog(environment(), { ...unclean, config: { ...small, isCompacted: true } })
      const offsets = [...batches((await readAll(log)).bytes)].map(({ baseOffset }) => baseOffset)
      expect(offsets).toEqual(Array.from({ length: log.logEndOffset / 4 }, (_, index) => 4 * index))
    })
  },
)

test('a log that was switched to compact keeps the gaps that it copies from its leader', async () => {
  const world = new World(1)
  const node = world.node('a')
  const config = { ...small, isCompacted: true }
  await world.run(async () => {
    const log = await open(node)
    for (let count = 0; count < 10; count += 1) await log.append(testBatch(4, { valueBytes: 100 }), fromClient)
    log.setConfig({ ...log.config, isCompacted: true })
    await log.appendAsFollower(testBatch(19, { baseOffset: 100, valueBytes: 90 }))
  })
  node.restart()
  await world.run(async () => {
    const log = await openTestLog(testEnvironment(node.platform), { ...unclean, config })
    expect(log.logEndOffset).toBe(119)
  })
})

test('a killed follower keeps the gaps that it copied from a formerly compacted log', async () => {
  await new World(1).runOn('a', async (node) => {
    const log = await open(node)
    for (const baseOffset of [0, 10, 20]) await log.appendAsFollower(testBatch(1, { baseOffset, valueBytes: 1_500 }))
    node.restart()
    const { batches } = await readAll(await open(node, unclean))
    expect(batches.map(({ baseOffset }) => baseOffset)).toEqual([0, 10, 20])
  })
})

test.each([true, false])('a log syncs ahead of its next roll only if it is compacted: %s', async (isCompacted) => {
  const world = new World(1)
  await world.run(async () => {
    const log = await openTestLog(testEnvironment(world.node('a').platform), { config: { isCompacted } })
    while (log.sizeBytes < 17 * 2 ** 20) await log.append(testBatch(1, { valueBytes: 500_000 }), fromClient)
    await world.sleep(1_000)
    expect(log.recoveryPoint > 0).toBe(isCompacted)
  })
})

/** Captures a log's offsets, metadata and records for comparison. */
async function portraitOf(log: PartitionLog) {
  const { bytes } = await readAll(log)
  const times: unknown[] = [await log.offsetForMaxTimestamp()]
  for (let at = -1; at <= 21; at += 1) times.push(await log.offsetForTimestamp(testTimestampMs + at * 1_000))
  const epochs = [0, 1, 2, 3, 4].map((epoch) => log.endOffsetForEpoch(epoch))
  return {
    offsets: [log.logStartOffset, log.logEndOffset, log.lastStableOffset],
    committed: await readCommitted(log, log.logStartOffset, 300),
    bytes,
    times,
    epochs,
    producers: log
      .producers()
      .map(({ producerId, currentTxnFirstOffset, batches }) => [
        producerId,
        currentTxnFirstOffset,
        batches.at(-1)?.lastSequence,
      ])
      .sort(),
  }
}

describe('recovery from a damaged auxiliary file', () => {
  const config: Partial<LogConfig> = { segmentSizeBytes: 1_000, indexIntervalBytes: 200 }
  const reopened = (node: SimulatedNode, wasCleanShutdown: boolean) =>
    openTestLog(testEnvironment(node.platform, { recentBytesMax: 0, loadedIndexBytesMax: 0 }), {
      config,
      wasCleanShutdown,
      highWatermark: 1_000,
      recoveryPoint: wasCleanShutdown ? 1_000 : 30,
    })

  /** Writes twenty batches in seven segments, including aborted transactions. */
  async function written(node: SimulatedNode, wasCleanShutdown: boolean): Promise<void> {
    const log = await reopened(node, true)
    for (let count = 0; count < 21; count += 1) {
      const producer = {
        producerId: count % 2,
        producerEpoch: 0,
        baseSequence: (count >> 1) * 2,
        isTransactional: true,
      }
      const timestampMs = testTimestampMs + count * 1_000
      const leaderEpoch = Math.floor(count / 8)
      await log.append(testBatch(2, { ...producer, timestampMs, valueBytes: 80 }), { leaderEpoch, origin: 'client' })
      const marker = count % 5 === 4 ? 'ABORT' : count % 5 === 2 ? 'COMMIT' : undefined
      if (marker === undefined) continue
      await log.append(testMarker(marker, count % 2, { timestampMs }), { leaderEpoch, origin: 'coordinator' })
    }
    log.advanceHighWatermark(log.logEndOffset)
    if (wasCleanShutdown) await log.close()
    else await log.flush()
  }

  const portrait = async (
    wasCleanShutdown: boolean,
    damage?: (node: SimulatedNode, paths: string[]) => Promise<void>,
  ) => {
    return new World(1).runOn('a', async (node) => {
      await written(node, wasCleanShutdown)
      await damage?.(
        node,
        [...node.disk.volume.files()].map(({ path }) => path).filter((path) => !path.endsWith('.log')),
      )
      return portraitOf(await reopened(node, wasCleanShutdown))
    })
  }

  const kinds = [/\.index$/, /timeindex$/, /txnindex$/, /index$/, /snapshot$/, /leader-epoch-checkpoint$/]
  // If only the transaction index is missing, the loss cannot be detected, because nothing shows that the file ever
  // existed.
  const isNoticed = (kind: RegExp, damage: FileDamage) =>
    !(kind.test('txnindex') && damage === 'missing') || kind.test('index')
  const cases = kinds.flatMap((kind) => fileDamages.map((damage) => [kind, damage] as const))
  describe.each([
    ['a clean stop', true],
    ['a kill', false],
  ])('after %s', (_, wasCleanShutdown) => {
    test.each(cases.filter((each) => isNoticed(...each)))('%s %s', async (kind, damage) => {
      const found = await portrait(wasCleanShutdown, async (node, paths) => {
        for (const path of paths.filter((each) => kind.test(each))) await damageFile(node.platform.disk, path, damage)
      })
      expect(found).toEqual(await portrait(wasCleanShutdown))
    })
  })
})
