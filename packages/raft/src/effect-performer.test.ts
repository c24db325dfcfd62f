import { World } from '@ottla/platform/simulated'
import { joinBytes, Writer } from '@ottla/protocol'
import { controlBatch } from '@ottla/protocol/record'
import { snapshotFooterRecord, snapshotHeaderRecord } from '@ottla/protocol/records'
import { expect, it, vi } from 'vitest'
import { CommittedFeed } from './committed-feed.ts'
import { EffectPerformer } from './effect-performer.ts'
import { MemoryDisk, MemoryFiles } from './testing/memory-files.ts'

const EMPTY_SNAPSHOT = joinBytes(
  [snapshotHeaderRecord, snapshotFooterRecord].map((codec, baseOffset) => {
    const writer = new Writer()
    codec.write(writer, {}, 0)
    const type = baseOffset === 0 ? 'SNAPSHOT_HEADER' : 'SNAPSHOT_FOOTER'
    return controlBatch({ baseOffset, partitionLeaderEpoch: 1, timestampMs: 0 }, [{ type, value: writer.finish() }])
  }),
)

it('reports an installed snapshot to the node before it passes it on to the listener', async () => {
  const world = new World(1)
  const { platform } = world.node('node')
  const files = new MemoryFiles(new MemoryDisk(), { ...platform, latencyMs: [1, 1] })
  const listener = { committed: vi.fn(), snapshot: vi.fn(), becameLeader: vi.fn(), resigned: vi.fn() }
  const feed = new CommittedFeed(files, listener, 0, vi.fn())
  const [take, push] = [vi.fn(), vi.spyOn(feed, 'push')]
  const unused = { transport: { send: vi.fn() }, place: vi.fn(), voterIds: vi.fn(), reply: vi.fn(), fail: vi.fn() }
  const options = { log: files, quorumState: files, requestTimeoutMs: 1_000, isDurable: true, feed, take }
  const snapshot = { offset: 9, epoch: 1 }
  new EffectPerformer({ ...platform, ...unused, ...options }).perform([
    { kind: 'write-snapshot', snapshot, position: 0, bytes: EMPTY_SNAPSHOT },
    { kind: 'install-snapshot', snapshot, cutCount: 1, keepsLog: false },
  ])
  await world.until(() => listener.snapshot.mock.calls.length > 0)
  expect(take.mock.calls).toMatchObject([[{ kind: 'snapshot-installed', snapshot }]])
  expect(take).toHaveBeenCalledBefore(push)
})
