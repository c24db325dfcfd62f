// @ts-nocheck

import { expect, it, vi } from 'vitest'
import { ClientError } from '../errors.ts'
import { play, t0, t1 } from '../testing/consumer-scene.ts'
import { Assignment } from './assignment.ts'

async function setUp({ stub }, handlers = {}) {
  const [fetcher, source] = [Object.assign(new Set(), { pump: vi.fn() }), new Set()]
  const committer = { commitHandled: vi.fn(async () => undefined) }
  const onRevoked = vi.fn()
  const config = { enableAutoCommit: true, autoCommitIntervalMs: 1_000 }
  const assignment = new Assignment({
    cluster: stub.cluster,
    config,
    handlers: { onRevoked, ...handlers },
    fetcher,
    source,
    committer,
    finder: { noteEnds: vi.fn(), find: vi.fn() },
    isSubscribed: () => true,
  })
  await assignment.take([t0])
  const partition = assignment.get(t0)
  partition.moveTo(5)
  const begin = () => {
    partition.position.progress.begin(4)
    return { partition, progress: partition.position.progress, offset: 4 }
  }
  return { assignment, partition, begin, fetcher, source, committer, onRevoked }
}

it.each([
  ['finish', 5],
  ['abandon', 4],
  ['giveBack', 4],
])('revokes a partition only after %s of its record, and commits %i', (action, offset) =>
  play(async (scene) => {
    const { timers, sleep } = scene
    const { assignment, partition, begin, committer, onRevoked, fetcher, source } = await setUp(scene)
    committer.commitHandled.mockImplementation(async ([one]) => one?.position.handledOffset)
    const taken = begin()
    void assignment.revoke([t0, t1])
    await sleep(10)
    expect([onRevoked.mock.calls, partition.isLeaving]).toEqual([[], true])
    assignment[action](taken)
    await sleep(2_000)
    expect([committer.commitHandled.mock.settledResults[0].value, onRevoked.mock.calls]).toEqual([offset, [[[t0]]]])
    expect([fetcher.size, source.size, timers.size, partition.isLost, partition.position.offset]).toEqual([
      0,
      0,
      0,
      true,
      undefined,
    ])
  }),
)

it('waits for a record from before a seek, and keeps the new position if that record is given back', () =>
  play(async (scene) => {
    const { assignment, partition, begin, fetcher } = await setUp(scene)
    const taken = begin()
    for (const offset of [8, 9]) partition.seek(offset)
    expect(partition.position.isProcessing).toBe(true)
    assignment.giveBack(taken)
    expect([partition, fetcher.pump.mock.calls]).toMatchObject([{ position: { isProcessing: false, offset: 9 } }, [[]]])
  }))

it('neither commits nor revokes a partition that is lost during its revocation', () =>
  play(async (scene) => {
    const [onLost, onLeaving] = [vi.fn(), vi.fn()]
    const { assignment, partition, begin, committer, onRevoked } = await setUp(scene, { onLost, onLeaving })
    await assignment.loseAll()
    await assignment.revoke([t1])
    begin()
    const revoking = assignment.revoke([t0])
    assignment.stopAll()
    expect(partition).toMatchObject({ state: 'lost', position: { offset: undefined } })
    await Promise.all([assignment.loseAll(), revoking])
    expect([committer.commitHandled, onRevoked, onLost, onLeaving].map(({ mock }) => mock.calls.flat(2))).toEqual([
      [],
      [],
      [t0],
      [t0, t0],
    ])
  }))

it('does not read a partition that is revoked during onAssigned, and keeps one commit timer', () =>
  play(async (scene) => {
    const { timers, sleep } = scene
    const { assignment, fetcher } = await setUp(scene, { onAssigned: () => sleep(10) })
    await Promise.all([assignment.take([t1]), assignment.revoke([t1])])
    expect([fetcher.size, timers.size]).toEqual([1, 1])
  }))

it.each([
  [new ClientError('invalid-state', ''), false, 0],
  [new ClientError('timeout', ''), false, 1],
  [new Error('any'), true, 0],
])(
  'warns of a failed automatic commit unless a rebalance or a closed client caused it (%#)',
  (error, isClosed, warningCount) =>
    play(async (scene) => {
      const { stub, warnings, sleep } = scene
      const { committer } = await setUp(scene)
      committer.commitHandled.mockRejectedValue(error)
      stub.isClosed = isClosed
      await sleep(1_100)
      expect(warnings).toHaveLength(warningCount)
    }),
)

it.each([
  ['a plain pause', (one) => one.pause([t0], {}), [false, false]],
  [
    'a sticky pause',
    (one) => {
      one.pause([t0, t1], { isSticky: true })
      one.pause([t0], {})
    },
    [true, true],
  ],
  [
    'a pause of all',
    (one) => {
      one.pause(undefined, {})
      one.resume([])
    },
    [true, true],
  ],
  [
    'a partly resumed pause',
    (one) => {
      one.pause(undefined, { isSticky: true })
      one.resume([t1])
    },
    [false, true],
  ],
  [
    'a resumed pause',
    (one) => {
      one.pause(undefined, { isSticky: true })
      one.resume()
    },
    [false, false],
  ],
])('applies %s to new and returning partitions', (_, pause, expected) =>
  play(async (scene) => {
    const { assignment } = await setUp(scene)
    expect(() => assignment.pause([t1], {})).toThrow('not assigned')
    pause(assignment)
    await assignment.revoke([t0])
    for (const partition of [t1, t0]) await assignment.take([partition])
    expect(assignment.partitions.map(({ isPaused }) => isPaused)).toEqual(expected)
  }),
)
