import { World } from '@ottla/platform/simulated'
import { describe, expect, test, vi } from 'vitest'
import type { LogConfig } from '../config.ts'
import {
  fromClient,
  openTestLog,
  readAll,
  type TestEnvironment,
  testBatch,
  testEnvironment,
} from '../testing/test-logs.ts'
import type { PartitionLog } from './partition-log.ts'

interface Subject {
  log: PartitionLog
  world: World
  environment: TestEnvironment
  names: () => string[]
}

async function withLog(body: (subject: Subject) => Promise<void>, config: Partial<LogConfig> = {}): Promise<void> {
  const world = new World(7)
  const { platform, disk } = world.node('a')
  const environment = testEnvironment(platform)
  await world.run(async () => {
    const log = await openTestLog(environment, { config })
    const names = () =>
      disk.volume
        .directory('/logs/t-0', 'list')
        .entries()
        .map(([name]) => name)
    await body({ log, world, environment, names })
  })
}

/** A segment size that fits three of these batches. */
const small: Partial<LogConfig> = { segmentSizeBytes: 1_000 }
const batch = () => testBatch(2, { valueBytes: 100 })

describe('a segment rolls', () => {
  const bases = ({ names }: Subject) =>
    names()
      .filter((name) => name.endsWith('.log'))
      .map((name) => Number(name.slice(0, 20)))

  test('when it would exceed segment.bytes', () =>
    withLog(async (subject) => {
      for (let count = 0; count < 7; count += 1) await subject.log.append(batch(), fromClient)
      expect(bases(subject)).toEqual([0, 6, 12])
      expect(subject.names()).toContain('00000000000000000006.snapshot')
    }, small))

  test('when the record timestamps span more than segment.ms', () =>
    withLog(
      async (subject) => {
        const at = (timestampMs: number) => subject.log.append(testBatch(1, { timestampMs }), fromClient)
        await at(1_000)
        await at(2_000)
        await at(2_001)
        await at(2_500)
        expect(bases(subject)).toEqual([0, 2])
      },
      { segmentMs: 1_000 },
    ))

  test('by its creation time if the records have no timestamps', () =>
    withLog(
      async (subject) => {
        await subject.log.append(testBatch(1, { timestampMs: -10 }), fromClient)
        await subject.world.sleep(900)
        await subject.log.append(testBatch(1, { timestampMs: -10 }), fromClient)
        await subject.world.sleep(200)
        await subject.log.append(testBatch(1, { timestampMs: -10 }), fromClient)
        expect(bases(subject)).toEqual([0, 2])
      },
      { segmentMs: 1_000 },
    ))

  test('earlier by its random jitter', () =>
    withLog(
      async (subject) => {
        const at = (timestampMs: number) => subject.log.append(testBatch(1, { timestampMs }), fromClient)
        await at(1_000)
        await at(1_999)
        await at(1_000_999)
        expect(bases(subject).length).toBe(2)
      },
      { segmentMs: 1_000_000, segmentJitterMs: 1_000 },
    ))

  test('when an index is full', () =>
    withLog(
      async (subject) => {
        for (let count = 0; count < 8; count += 1) await subject.log.append(batch(), fromClient)
        expect(bases(subject).length).toBeGreaterThan(1)
        await subject.log.close()
        for (const name of subject.names().filter((each) => /index$/.test(each))) {
          const { length } = subject.world.node('a').disk.volume.content(`/logs/t-0/${name}`)
          expect(length).toBeLessThanOrEqual(36)
        }
      },
      { indexSizeBytesMax: 36, indexIntervalBytes: 0 },
    ))

  test('when a relative offset would overflow the indexes', () =>
    withLog(async (subject) => {
      await subject.log.appendAsFollower(testBatch(1, { baseOffset: 0 }))
      await subject.log.appendAsFollower(testBatch(1, { baseOffset: 2 ** 31 - 1 }))
      await subject.log.appendAsFollower(testBatch(1, { baseOffset: 2 ** 31 }))
      expect(bases(subject)).toEqual([0, 2 ** 31])
      expect((await readAll(subject.log)).batches.map((each) => each.baseOffset)).toEqual([0, 2 ** 31 - 1, 2 ** 31])
    }))

  test('between queued appends', () =>
    withLog(async (subject) => {
      const results = await Promise.all(Array.from({ length: 10 }, () => subject.log.append(batch(), fromClient)))
      expect(results.map((result) => result.baseOffset)).toEqual([0, 2, 4, 6, 8, 10, 12, 14, 16, 18])
      expect(bases(subject)).toEqual([0, 6, 12, 18])
      expect((await readAll(subject.log)).batches.length).toBe(10)
    }, small))

  test('and the old segment is synced in the background', () =>
    withLog(async ({ log, world, names }) => {
      for (let count = 0; count < 4; count += 1) await log.append(batch(), fromClient)
      while (log.recoveryPoint < 6) await world.sleep(1)
      expect(names()).toContain('00000000000000000000.index')
      expect(names()).toContain('leader-epoch-checkpoint')
    }, small))
})

describe('queued appends', () => {
  /**
   * Returns, for each write to the segment file, its batch count and how many appends had completed when it started.
   */
  async function writesOf(
    writeAtOnceBytes: number,
    body: (append: () => Promise<void>) => Promise<unknown>,
  ): Promise<{ batches: number; answers: number }[]> {
    const world = new World(7)
    const { platform } = world.node('a')
    const writes: { batches: number; answers: number }[] = []
    let answers = 0
    const open = platform.disk.open.bind(platform.disk)
    platform.disk.open = async (path, mode) => {
      const file = await open(path, mode)
      const write = file.write.bind(file)
      file.write = (buffers, position) => {
        if (path.endsWith('.log')) writes.push({ batches: buffers.length, answers })
        return write(buffers, position)
      }
      return file
    }
    const environment = testEnvironment(platform, { storage: { writeAtOnceBytes } })
    await world.run(async () => {
      const log = await openTestLog(environment)
      await body(async () => {
        await log.append(testBatch(1, { valueBytes: 10_000 }), fromClient)
        answers += 1
      })
      expect((await readAll(log)).batches.map(({ baseOffset }) => baseOffset)).toEqual([...Array(answers).keys()])
    })
    return writes
  }

  const together = (count: number) => (append: () => Promise<void>) =>
    Promise.all(Array.from({ length: count }, append))

  test('share one write at the end of the event loop turn if they are small', async () => {
    expect(await writesOf(1_000_000, together(4))).toEqual([{ batches: 4, answers: 0 }])
  })

  test('are written immediately if they are large, and the next write starts before the responses', async () => {
    expect(await writesOf(10_000, together(4))).toEqual([
      { batches: 1, answers: 0 },
      { batches: 3, answers: 0 },
    ])
  })

  test('from pipelined producers alternate: one half is written while the other is prepared', async () => {
    const writes = await writesOf(10_000, (append) =>
      together(5)(async () => {
        for (let count = 0; count < 20; count += 1) await append()
      }),
    )
    const middle = writes.slice(4, -4)
    for (const [index, { batches, answers }] of middle.entries()) {
      expect([2, 3]).toContain(batches)
      const before = writes.slice(0, index + 3).reduce((sum, write) => sum + write.batches, 0)
      expect(answers).toBe(before)
    }
  })

  test('are written and completed before the log closes', async () => {
    const world = new World(7)
    const environment = testEnvironment(world.node('a').platform, { storage: { writeAtOnceBytes: 1 } })
    await world.run(async () => {
      const log = await openTestLog(environment)
      const answers: number[] = []
      for (let count = 0; count < 5; count += 1) {
        void log.append(testBatch(1), fromClient).then(({ baseOffset }) => answers.push(baseOffset))
      }
      await log.close()
      expect([log.logEndOffset, log.queuedBytes]).toEqual([5, 0])
      expect(answers).toEqual([0, 1, 2, 3, 4])
    })
  })
})

describe('when a write fails', () => {
  const sequenced = (baseSequence: number) =>
    testBatch(2, { valueBytes: 100, producerId: 5, producerEpoch: 0, baseSequence })

  test("right after a roll, the old segment's indexes are still written", async () => {
    for (const delayMs of [0, 0.5, 1, 2, 3, 4]) {
      await withLog(async ({ log, world, names }) => {
        for (let count = 0; count < 3; count += 1) await log.append(batch(), fromClient)
        world.node('a').disk.faults.add({ operations: ['write'], path: /6\.log$/, kind: 'full', times: 1 })
        const flushing = log.flush()
        await world.sleep(delayMs)
        expect((await log.append(batch(), fromClient)).errorName).toBe('KAFKA_STORAGE_ERROR')
        await flushing
        await log.close()
        expect(names()).toContain('00000000000000000000.timeindex')
      }, small)
    }
  })

  test('for a follower batch that rolled after an offset gap, the log continues at the new segment', () =>
    withLog(async ({ log, world }) => {
      log.setConfig({ ...log.config, isCompacted: true })
      for (let count = 0; count < 3; count += 1) await log.append(batch(), fromClient)
      const copy = testBatch(2, { valueBytes: 100, baseOffset: 9, partitionLeaderEpoch: 0 })
      world.node('a').disk.faults.add({ operations: ['write'], path: /9\.log$/, kind: 'full', times: 1 })
      expect((await log.appendAsFollower(copy.slice())).errorName).toBe('KAFKA_STORAGE_ERROR')
      expect(log.logEndOffset).toBe(6)
      expect((await log.append(batch(), fromClient)).baseOffset).toBe(9)
      for (let count = 0; count < 4; count += 1) await log.append(batch(), fromClient)
      const offsets = (await readAll(log)).batches.map(({ baseOffset }) => baseOffset)
      expect(offsets).toEqual([0, 2, 4, 9, 11, 13, 15, 17])
    }, small))

  test('on a full disk, all queued appends fail and the log continues from its previous end', () =>
    withLog(async ({ log, world, environment }) => {
      const { faults } = world.node('a').disk
      await log.append(sequenced(0), fromClient)
      const stop = faults.add({ operations: ['write'], path: /\.log$/, kind: 'full' })
      const failed = await Promise.all([2, 4, 6].map((sequence) => log.append(sequenced(sequence), fromClient)))
      expect(failed.map(({ errorName }) => errorName)).toEqual(Array(3).fill('KAFKA_STORAGE_ERROR'))
      expect([log.logEndOffset, log.queuedBytes]).toEqual([2, 0])
      stop()
      expect(await log.append(sequenced(2), fromClient)).toMatchObject({ errorName: 'NONE', baseOffset: 2 })
      expect((await readAll(log)).batches.map((each) => each.baseOffset)).toEqual([0, 2])
      expect([log.failure, environment.failures]).toEqual([undefined, []])
    }))

  test('partway, the file is truncated to its last complete batch', async () => {
    const world = new World(7)
    const device = world.node('a', { disk: { capacityBytes: 60_000 } }).disk
    const environment = testEnvironment(world.node('a').platform)
    await world.run(async () => {
      const log = await openTestLog(environment)
      let last = await log.append(testBatch(1, { valueBytes: 7_000 }), fromClient)
      while (last.errorName === 'NONE') last = await log.append(testBatch(1, { valueBytes: 7_000 }), fromClient)
      expect(last.errorName).toBe('KAFKA_STORAGE_ERROR')
      expect(device.volume.content('/logs/t-0/00000000000000000000.log').length).toBe(log.sizeBytes)
      expect((await readAll(log)).batches.length).toBe(log.logEndOffset)
    })
  })

  test('a queued duplicate fails too, and can be retried', () =>
    withLog(async ({ log, world }) => {
      world.node('a').disk.faults.add({ operations: ['write'], kind: 'full', times: 1 })
      const results = await Promise.all([log.append(sequenced(0), fromClient), log.append(sequenced(0), fromClient)])
      expect(results.map(({ errorName }) => errorName)).toEqual(['KAFKA_STORAGE_ERROR', 'KAFKA_STORAGE_ERROR'])
      expect(await log.append(sequenced(0), fromClient)).toMatchObject({ baseOffset: 0, isDuplicate: false })
    }))

  test("for a producer's first batch, later batches are out of order until it is retried", () =>
    withLog(async ({ log, world }) => {
      world.node('a').disk.faults.add({ operations: ['write'], kind: 'full', times: 1 })
      const first = await log.append(sequenced(0), fromClient)
      const second = await log.append(sequenced(2), fromClient)
      expect([first.errorName, second.errorName]).toEqual(['KAFKA_STORAGE_ERROR', 'OUT_OF_ORDER_SEQUENCE_NUMBER'])
      await log.append(sequenced(0), fromClient)
      expect(await log.append(sequenced(2), fromClient)).toMatchObject({ errorName: 'NONE', baseOffset: 2 })
    }))

  test('during a roll, the old segment stays active', () =>
    withLog(async ({ log, world, names }) => {
      const before = async () => {
        for (let count = 0; count < 3; count += 1) await log.append(batch(), fromClient)
      }
      await before()
      const { faults } = world.node('a').disk
      for (const path of [/snapshot$/, /6\.log$/]) {
        const stop = faults.add({ operations: ['open'], path, kind: 'full' })
        const failed = await Promise.all([log.append(batch(), fromClient), log.append(batch(), fromClient)])
        expect(failed.map(({ errorName }) => errorName)).toEqual(['KAFKA_STORAGE_ERROR', 'KAFKA_STORAGE_ERROR'])
        expect([log.segmentCount, log.logEndOffset]).toEqual([1, 6])
        expect(names().filter((name) => name.endsWith('.log'))).toEqual(['00000000000000000000.log'])
        stop()
      }
      await log.append(batch(), fromClient)
      expect([log.segmentCount, log.logEndOffset]).toEqual([2, 8])
      expect((await readAll(log)).batches.length).toBe(4)
    }, small))

  test('and no descriptor is free to truncate the file, the next append truncates it', () =>
    withLog(async ({ log, world, environment }) => {
      await log.append(batch(), fromClient)
      for (const file of environment.files.openFiles()) await file.close()
      const stop = world.node('a').disk.faults.add({ operations: ['open'], kind: 'too-many-files' })
      expect((await log.append(batch(), fromClient)).errorName).toBe('KAFKA_STORAGE_ERROR')
      stop()
      expect(log.failure).toBeUndefined()
      expect((await log.append(batch(), fromClient)).baseOffset).toBe(2)
    }))

  test('repeatedly, the warning is rate-limited and counts the suppressed failures', () =>
    withLog(async ({ log, world }) => {
      world.node('a').disk.faults.add({ operations: ['write'], kind: 'full' })
      for (let count = 0; count < 12; count += 1) {
        expect((await log.append(batch(), fromClient)).errorName).toBe('KAFKA_STORAGE_ERROR')
        await world.sleep(1_000)
      }
      const lines = world.log.lines().filter(({ message }) => message === 'write failed')
      expect(lines.map(({ fields }) => fields.suppressed)).toEqual([undefined, 9])
    }))

  test('with an I/O error, the log goes offline', () =>
    withLog(async ({ log, world, environment }) => {
      await log.append(batch(), fromClient)
      world.node('a').disk.faults.add({ operations: ['write'], kind: 'io', times: 1 })
      expect((await log.append(batch(), fromClient)).errorName).toBe('KAFKA_STORAGE_ERROR')
      expect((await log.append(batch(), fromClient)).errorName).toBe('KAFKA_STORAGE_ERROR')
      expect(log.failure?.kind).toBe('io')
      expect(environment.failures.length).toBe(1)
      await expect(log.close()).rejects.toBe(log.failure)
    }))

  test('and the file cannot be truncated, the log goes offline', () =>
    withLog(async ({ log, world }) => {
      const { faults } = world.node('a').disk
      faults.add({ operations: ['write'], kind: 'full', times: 1 })
      faults.add({ operations: ['truncate'], kind: 'io' })
      expect((await log.append(batch(), fromClient)).errorName).toBe('KAFKA_STORAGE_ERROR')
      expect(log.failure?.kind).toBe('io')
    }))
})

test.each([
  { valueBytes: 900_000, requestBytes: 1_000_000, directWriteBytesMax: 2_000_000, directCount: 1 },
  { valueBytes: 900_000, requestBytes: 8_000_000, directWriteBytesMax: 2_000_000, directCount: 0 },
  { valueBytes: 900_000, requestBytes: 1_000_000, directWriteBytesMax: 500_000, directCount: 0 },
  { valueBytes: 500, requestBytes: 8_000_000, directWriteBytesMax: 2_000_000, directCount: 1 },
  { valueBytes: 500, requestBytes: 1_000, directWriteBytesMax: 0, directCount: 0 },
])('chooses the thread for a write: %j', async ({ valueBytes, requestBytes, directWriteBytesMax, directCount }) => {
  const world = new World(7)
  const { platform } = world.node('a')
  const writeNow = vi.fn(() => false)
  const open = platform.disk.open.bind(platform.disk)
  platform.disk.open = async (path, mode) => Object.assign(await open(path, mode), { writeNow })
  const records = testBatch(1, { valueBytes })
  const request = new Uint8Array(requestBytes)
  request.set(records)
  await world.run(async () => {
    const log = await openTestLog(testEnvironment(platform, { storage: { directWriteBytesMax } }))
    expect(await log.append(request.subarray(0, records.length), fromClient)).toMatchObject({ errorName: 'NONE' })
  })
  expect(writeNow).toHaveBeenCalledTimes(directCount)
})
