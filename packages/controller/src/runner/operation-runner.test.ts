import { EMPTY_IMAGE, type MetadataRecord, metadataRecord } from '@ottla/metadata'
import { decodeBatches, MetadataLoader, replayLog } from '@ottla/metadata/log'
import { MemoryMetadataLog, MemoryQuorum } from '@ottla/metadata/testing'
import { World } from '@ottla/platform/simulated'
import { KafkaError } from '@ottla/protocol'
import type { AppendEnd, QuorumAppend } from '@ottla/raft'
import { describe, expect, it } from 'vitest'
import type { Operation } from '../operations/operation.ts'
import { testConfig } from '../testing/test-state.ts'
import { OperationRunner } from './operation-runner.ts'

const feature = (name: string, featureLevel = 1): MetadataRecord =>
  metadataRecord('featureLevel', 0, { name, featureLevel })

/** An operation that finalizes a feature and responds with the features that existed before. */
const finalise =
  (name: string): Operation<string[]> =>
  ({ image }) => ({ records: [feature(name)], response: [...image.features.keys()] })

/** Sets up a runner on a single-node quorum. */
async function setUp(log = new MemoryMetadataLog()) {
  const world = new World(1)
  const { clock, random, logger } = world.node('controller').platform
  const replayed = await replayLog(log)
  const quorum = new MemoryQuorum(log)
  const loader = new MetadataLoader(replayed, { onLoaded: () => {}, logger })
  const runner = new OperationRunner({ quorum, loader, activate: nothing, config: testConfig(), clock, random, logger })
  quorum.start({
    committed: (batches) => loader.committed(batches),
    snapshot: (id, snapshot) => loader.restore(id, snapshot),
    becameLeader: (epoch) => runner.becameLeader(epoch),
    resigned: (reason) => runner.resigned(reason),
  })
  return { world, log, publisher: loader.published, runner }
}

const nothing: Operation<void> = () => ({ records: [], response: undefined })

/**
 * Sets up an `OperationRunner` on a fake quorum that commits nothing. Each append returns the next result in `ends`.
 */
function setUpWith(activate: Operation<void>, ends: AppendEnd[]) {
  const { clock, random, logger } = new World(1).node('controller').platform
  const found = { image: EMPTY_IMAGE, openTransaction: undefined }
  const loader = new MetadataLoader(found, { onLoaded: () => {}, logger })
  const appended: QuorumAppend[] = []
  const quorum = {
    nextOffset: 7,
    append: async (append: QuorumAppend) => {
      appended.push(append)
      return ends.shift()!
    },
  }
  const runner = new OperationRunner({ quorum, loader, activate, config: testConfig(), clock, random, logger })
  const kinds = () =>
    appended.map(({ batches }) =>
      [...decodeBatches(batches)].flatMap(({ records }) => records.map(({ value }) => value)),
    )
  return { runner, appended, kinds }
}

/** Lists the epoch, last offset and record count of each batch in the log. */
const batchesIn = (log: MemoryMetadataLog) =>
  [...decodeBatches(log.bytes)].map(({ position, records }) => [position.epoch, position.offset, records.length])

function gate(): { promise: Promise<void>; open: () => void } {
  let open: () => void = () => {}
  const promise = new Promise<void>((resolve) => {
    open = resolve
  })
  return { promise, open }
}

const settled = async () => {
  for (let turn = 0; turn < 20; turn++) await Promise.resolve()
}

describe('OperationRunner', () => {
  it('shows each operation the changes of earlier ones, with one write and one fsync', async () => {
    const { log, runner } = await setUp()
    const answers = await Promise.all(['a', 'b', 'c'].map((name) => runner.run(name, finalise(name))))
    expect(answers).toEqual([[], ['a'], ['a', 'b']])
    expect([log.appended.length, log.flushCount]).toEqual([1, 1])
  })

  it('groups the operations that arrive during an fsync', async () => {
    const { log, runner } = await setUp()
    const disk = gate()
    log.flushGate = disk.promise
    const first = runner.run('a', finalise('a'))
    await settled()
    const later = ['b', 'c'].map((name) => runner.run(name, finalise(name)))
    await settled()
    expect(log.flushCount).toBe(1)
    disk.open()
    await Promise.all([first, ...later])
    expect([log.appended.length, log.flushCount]).toEqual([2, 2])
  })

  it('does not respond before the records are on disk and the image is published', async () => {
    const { log, runner, publisher } = await setUp()
    const [disk, listener] = [gate(), gate()]
    log.flushGate = disk.promise
    publisher.subscribe(() => listener.promise)
    let answered = 0
    const done = [
      runner.run('a', finalise('a')).then(() => answered++),
      // This operation reads the first one's uncommitted change, so its response must wait too.
      runner.run('read', ({ image }) => ({ records: [], response: [...image.features.keys()] })).then(() => answered++),
      runner
        .run('fail', () => {
          throw new KafkaError('TOPIC_ALREADY_EXISTS')
        })
        .catch(() => answered++),
    ]
    await settled()
    expect(log.appended).toHaveLength(1)
    expect([answered, publisher.image.features.size]).toEqual([0, 0])
    disk.open()
    await settled()
    expect(answered).toBe(0)
    listener.open()
    await Promise.all(done)
    expect([answered, publisher.image.features.has('a')]).toEqual([3, true])
  })

  it('appends the next group while listeners process the previous one', async () => {
    const { log, runner, publisher } = await setUp()
    const listener = gate()
    publisher.subscribe(() => listener.promise)
    const first = runner.run('a', finalise('a'))
    await settled()
    const second = runner.run('b', finalise('b'))
    await settled()
    expect(log.flushCount).toBe(2)
    listener.open()
    await Promise.all([first, second])
  })

  it('passes the delta of each image to listeners', async () => {
    const { runner, publisher } = await setUp()
    const seen: number[][] = []
    publisher.subscribe((image, delta) => {
      seen.push([delta.base.offset, image.offset])
    })
    await runner.run('a', finalise('a'))
    await runner.run('b', finalise('b'))
    expect(seen).toEqual([
      [-1, 0],
      [0, 1],
    ])
  })

  it('rejects an operation that throws, and continues', async () => {
    const { log, runner } = await setUp()
    const rejected = runner.run('bad', () => {
      throw new KafkaError('INVALID_REQUEST')
    })
    await expect(rejected).rejects.toMatchObject({ errorName: 'INVALID_REQUEST' })
    await runner.run('a', finalise('a'))
    expect(batchesIn(log)).toEqual([[1, 0, 1]])
  })

  it('does not start an operation after its deadline', async () => {
    const { log, runner } = await setUp()
    await expect(runner.run('late', finalise('late'), { deadlineMs: 0 })).rejects.toMatchObject({
      errorName: 'REQUEST_TIMED_OUT',
    })
    expect((await replayLog(log)).image.features.size).toBe(0)
    await expect(runner.run('early', finalise('early'), { deadlineMs: 1 })).resolves.toEqual([])
  })

  it('writes the records of a large operation atomically', async () => {
    const { log, runner } = await setUp()
    await runner.run('version', () => ({ records: [feature('metadata.version', 30)], response: undefined }))
    const text = 'x'.repeat(60_000)
    const large = Array.from({ length: 200 }, (_, index) =>
      metadataRecord('config', 0, { resourceType: 2, resourceName: 'foo', name: `name.${index}`, value: text }),
    )
    await runner.run('large', () => ({ records: large, response: undefined }))
    await runner.run('after', finalise('after'))
    const { image, hasOpenTransaction } = await replayLog(log)
    expect(hasOpenTransaction).toBe(false)
    expect([...image.configs.values()][0]!.size).toBe(200)
    expect(image.features.has('after')).toBe(true)
    expect(image.offset).toBe(log.endOffset - 1)
  })

  describe('when a write fails', () => {
    it('discards the whole group, and continues', async () => {
      const { log, runner, publisher } = await setUp()
      await runner.run('a', finalise('a'))
      log.appendFailures.push(new Error('no space'))
      const failed = ['b', 'c'].map((name) => runner.run(name, finalise(name)))
      for (const outcome of await Promise.allSettled(failed)) {
        expect(outcome).toMatchObject({ status: 'rejected', reason: { errorName: 'KAFKA_STORAGE_ERROR' } })
      }
      expect(await runner.run('d', finalise('d'))).toEqual(['a'])
      expect([...publisher.image.features.keys()]).toEqual(['a', 'd'])
      expect(batchesIn(log)).toEqual([
        [1, 0, 1],
        [1, 1, 1],
      ])
    })

    it('still sends the responses of earlier committed groups', async () => {
      const { log, runner, publisher } = await setUp()
      const listener = gate()
      publisher.subscribe(() => listener.promise)
      const order: string[] = []
      const first = runner.run('a', finalise('a')).then(() => order.push('a'))
      await settled()
      log.appendFailures.push(new Error('no space'))
      const second = runner.run('b', finalise('b')).catch(() => order.push('b failed'))
      await settled()
      listener.open()
      await Promise.all([first, second])
      expect(order).toEqual(['a', 'b failed'])
    })
  })

  it('accepts no more operations after a failed fsync, because the disk state is unknown', async () => {
    const { log, runner, publisher } = await setUp()
    await runner.run('a', finalise('a'))
    log.flushFailures.push(new Error('io'))
    await expect(runner.run('b', finalise('b'))).rejects.toMatchObject({ errorName: 'KAFKA_STORAGE_ERROR' })
    await expect(runner.run('c', finalise('c'))).rejects.toMatchObject({ errorName: 'KAFKA_STORAGE_ERROR' })
    expect([...publisher.image.features.keys()]).toEqual(['a'])
    expect(log.appended).toHaveLength(2)
  })

  it('finishes queued operations when it stops, and rejects later ones', async () => {
    const { runner } = await setUp()
    const queued = runner.run('a', finalise('a'))
    const stopped = runner.stop()
    await expect(runner.run('b', finalise('b'))).rejects.toMatchObject({ errorName: 'NOT_CONTROLLER' })
    await Promise.all([queued, stopped])
  })

  it('logs and rejects an unexpected exception in an operation, and keeps its state consistent', async () => {
    const { world, runner } = await setUp()
    const bug = runner.run('bug', () => {
      throw new TypeError('undefined is not a function')
    })
    await expect(bug).rejects.toBeInstanceOf(TypeError)
    expect(world.log.lines().some(({ level, fields }) => level === 'error' && fields.operation === 'bug')).toBe(true)
    expect(await runner.run('a', finalise('a'))).toEqual([])
  })

  it('rejects a whole group whose records contradict the image, and continues', async () => {
    const { log, runner } = await setUp()
    const misfit = metadataRecord('partitionChange', 0, { partitionId: 3 })
    const outcomes = await Promise.allSettled([
      runner.run('a', finalise('a')),
      runner.run('misfit', () => ({ records: [misfit], response: undefined })),
    ])
    const rejected = { status: 'rejected', reason: { errorName: 'UNKNOWN_SERVER_ERROR' } }
    expect(outcomes).toMatchObject([rejected, rejected])
    expect(log.endOffset).toBe(0)
    expect(await runner.run('b', finalise('b'))).toEqual([])
  })

  describe('on a quorum of several nodes', () => {
    const lost = new KafkaError('NOT_CONTROLLER', 'another node leads')
    const timedOut = (reason: KafkaError) => new KafkaError('REQUEST_TIMED_OUT', undefined, { cause: reason })

    it('rejects operations immediately while another node leads', async () => {
      const { runner, appended } = setUpWith(nothing, [])
      await expect(runner.run('a', finalise('a'))).rejects.toMatchObject({ errorName: 'NOT_CONTROLLER' })
      expect(appended).toEqual([])
    })

    it('lets each operation map its error if the outcome is unknown', async () => {
      const { runner } = setUpWith(nothing, [{ kind: 'unknown', error: lost }])
      runner.becameLeader(4)
      const outcomes = await Promise.allSettled([
        runner.run('repeatable', finalise('a')),
        runner.run('once', finalise('b'), { whenUnknown: timedOut }),
        runner.run('read', nothing, { whenUnknown: timedOut }),
      ])
      expect(outcomes).toMatchObject(
        ['NOT_CONTROLLER', 'REQUEST_TIMED_OUT', 'NOT_CONTROLLER'].map((errorName) => ({ reason: { errorName } })),
      )
    })

    it('returns the original error if the records are known not to be in the log', async () => {
      const { runner } = setUpWith(nothing, [{ kind: 'refused', error: lost }])
      runner.becameLeader(4)
      const rejected = runner.run('once', finalise('a'), { whenUnknown: timedOut })
      await expect(rejected).rejects.toBe(lost)
    })

    it('runs the activation first in each epoch, until it is committed', async () => {
      const activate: Operation<void> = ({ image }) => ({
        records: [feature(`epoch ${image.epoch}`)],
        response: undefined,
      })
      const ends: AppendEnd[] = [{ kind: 'refused', error: lost }, ...Array(3).fill({ kind: 'committed' })]
      const { runner, appended, kinds } = setUpWith(activate, ends)
      runner.becameLeader(4)
      await expect(runner.run('a', finalise('a'))).rejects.toBe(lost)
      await runner.run('b', finalise('b'))
      await runner.run('c', finalise('c'))
      runner.resigned(lost)
      await expect(runner.run('d', finalise('d'))).rejects.toBe(lost)
      runner.becameLeader(6)
      await runner.run('e', finalise('e'))
      expect(kinds()).toMatchObject([
        [{ name: 'epoch 4' }, { name: 'a' }],
        [{ name: 'epoch 4' }, { name: 'b' }],
        [{ name: 'c' }],
        [{ name: 'epoch 6' }, { name: 'e' }],
      ])
      expect(appended.map(({ epoch, baseOffset }) => [epoch, baseOffset])).toEqual([
        [4, 7],
        [4, 7],
        [4, 7],
        [6, 7],
      ])
    })
  })
})

it('responds to a committed change before its deadline, even if publishing takes longer', async () => {
  const { world, publisher, runner } = await setUp()
  publisher.subscribe(() => world.sleep(60_000))
  await world.run(() => runner.run('slow', finalise('a'), { deadlineMs: 30_000 }))
  expect(world.nowMs).toBeGreaterThan(20_000)
  expect(world.nowMs).toBeLessThan(25_000)
})
