// @ts-nocheck
import { MemoryObjectStore } from '@ottla/tiered-storage'
import { expect, it, vi } from 'vitest'
import { playTiering } from '../testing/tiering-scene.ts'
import { restoreLostEpochs } from './lost-epochs.ts'

function setUp({ storage, log }) {
  Object.assign(storage, {
    objects: new MemoryObjectStore(),
    layout: { prefix: '' },
    fetchIndex: async ({ epochs }) => Buffer.from(`0\n1\n${epochs[0].epoch} 0\n`),
  })
  const restoreRemoteEpochs = vi.fn((epochs) => log.epochs.unshift(...epochs))
  Object.assign(log, {
    areRemoteEpochsLost: true,
    epochs: [{ epoch: 3, startOffset: 30 }],
    firstSegmentOffset: 30,
    retainedStartOffset: 0,
    restoreRemoteEpochs,
  })
}

it.each([
  [[0], 0],
  [[1, 3, 2, 4], 3],
  [[4], undefined],
])('of segments with the epochs %j, trusts the latest that the local log can follow', (epochs, epoch) =>
  playTiering(async (scene) => {
    const { context, remote, log, logged, add } = scene
    setUp(scene)
    const segments = epochs.map((one) => add(20, { epoch: one }))
    add(10, { epoch: 2 })
    add(29, { epoch: 3, state: 'copy-started' })
    await restoreLostEpochs(context, remote)
    expect([log.restoreRemoteEpochs.mock.calls, log.servedStartOffset]).toEqual([
      [[epoch === undefined ? [] : [{ epoch, startOffset: 0 }]]],
      0,
    ])
    expect(logged).toMatchObject(
      epoch === undefined ? [] : [{ segmentId: segments[epochs.indexOf(epoch)].id, logStartOffset: 0 }],
    )
  }),
)

it.each([{ areRemoteEpochsLost: false }, { logStartOffset: 40 }])(
  'restores nothing if the log changes to %j meanwhile',
  (change) =>
    playTiering(async (scene) => {
      const { context, remote, log, add } = scene
      setUp(scene)
      add(20)
      const restoring = restoreLostEpochs(context, remote)
      Object.assign(log, change)
      await restoring
      expect(log.restoreRemoteEpochs).not.toHaveBeenCalled()
    }),
)

it.each([
  [20, 0],
  [21, 30],
])('with a start inside a local segment and an oldest copy at %i, serves from %i', (offset, startOffset) =>
  playTiering(async (scene) => {
    const { context, remote, log, add } = scene
    setUp(scene)
    log.firstSegmentOffset = 21
    add(offset)
    await restoreLostEpochs(context, remote)
    expect(log.servedStartOffset).toBe(startOffset)
  }),
)
