import { readdirSync, readFileSync } from 'node:fs'
import { SeededRandom } from '@ottla/platform/simulated'
import { parseScenario } from '@ottla/platform/testing'
import { shareGroupHeartbeatRequest } from '@ottla/protocol/messages'
import { BatchView } from '@ottla/protocol/record'
import { expect, it, vi } from 'vitest'
import { ConsumerPlayer } from './group/testing/consumer-player.ts'
import { GroupPlayer } from './group/testing/group-player.ts'
import { GroupScene } from './group/testing/group-scene.ts'
import { StreamsPlayer } from './group/testing/streams-player.ts'
import { PendingBatch } from './pending-batch.ts'
import { MemoryCoordinatorLog } from './testing/memory-coordinator-log.ts'
import { TransactionScene } from './transaction/testing/transaction-scene.ts'

/** Drops tombstones and overwritten records, and returns their number. Batches of transactions stay as they are. */
function compact({ batches }: MemoryCoordinatorLog): number {
  const seen = new Set<string>()
  let droppedCount = 0
  for (const bytes of batches.splice(0).reverse()) {
    const view = new BatchView(bytes)
    if (view.isTransactional) {
      batches.unshift(bytes)
      continue
    }
    for (const { key, value, offset, timestamp } of [...view.decodedRecordsSync(2 ** 24)].reverse()) {
      if (value === null || seen.has(String(key))) droppedCount += 1
      else {
        const batch = new PendingBatch(undefined)
        batch.add({ key: key!, value }, timestamp)
        batches.unshift(batch.build())
        new BatchView(batches[0]!).setBaseOffset(offset)
      }
      seen.add(String(key))
    }
  }
  return droppedCount
}

/** Plays twice, and the second time compacts the log whenever a coordinator starts to load it. */
async function expectSameResults(play: () => Promise<unknown>): Promise<void> {
  const whole = await play()
  let droppedCount = 0
  const loading = vi.spyOn(MemoryCoordinatorLog.prototype, 'startOffset')
  loading.mockImplementation(async function (this: MemoryCoordinatorLog) {
    droppedCount += compact(this)
    return 0
  })
  expect(await play().finally(() => loading.mockRestore())).toEqual(whole)
  expect(droppedCount).toBeGreaterThan(0)
}

it.each([
  ['classic', '', GroupPlayer],
  ['consumer', 'consumer/', ConsumerPlayer],
  ['streams', 'streams/', StreamsPlayer],
])('a %s group continues from a compacted log as from the whole one', { tags: 'slow' }, (_type, folder, Player) =>
  expectSameResults(async () => {
    const directory = new URL(`../testdata/${folder}`, import.meta.url)
    const results: Record<string, string[][]> = {}
    for (const name of readdirSync(directory).filter((entry) => entry.endsWith('.txt'))) {
      // Any member may lead a downgraded group, but this scenario's requests assume which one does.
      if (name === 'migration-rebalance.txt') continue
      const blocks = parseScenario(readFileSync(new URL(name, directory), 'utf8'))
      const played = await new Player().play(
        blocks.map((block) => ({ ...block, commands: [...block.commands, ['reload']] })),
      )
      // Members are described in the order of their records, which has no meaning.
      results[name] = played.flat().map((output) => output.split('\n').sort())
    }
    return results
  }),
)

it('a share group continues from a compacted log as from the whole one', () =>
  expectSameResults(() =>
    new GroupScene().run(async (scene) => {
      const random = new SeededRandom(1)
      const context = { apiVersion: 1, clientId: 'worker', clientHost: '/127.0.0.1' }
      const epochs = new Map<string, number>()
      const results: unknown[] = []
      for (const name of ['mails', 'jobs']) scene.setTopic(name, 3)
      for (let step = 0; step < 40; step++) {
        const memberId = random.pick(['a', 'b', 'c'])
        const epoch = Math.max(epochs.get(memberId) ?? 0, 0)
        const request = shareGroupHeartbeatRequest.create({
          groupId: 'g',
          memberId,
          memberEpoch: epoch > 0 && random.chance(0.3) ? -1 : epoch,
          subscribedTopicNames: [random.pick(['mails', 'jobs'])],
        })
        const result = await scene.operate((shard) => shard.share.heartbeat(request, context))
        epochs.set(memberId, result.response.memberEpoch!)
        results.push(result)
        await scene.sleep(1_000)
        await scene.reload()
      }
      return results
    }),
  ))

it('a transactional ID continues from a compacted log as from the whole one', () =>
  expectSameResults(async () => {
    const random = new SeededRandom(1)
    const results: unknown[] = []
    await new TransactionScene({ idExpirationMs: 100_000, expiryIntervalMs: 50_000 }).run(async (scene) => {
      for (let step = 0; step < 100; step++) {
        const producer = (await scene.describe()) ?? (await scene.producer())
        const act = random.pick<() => Promise<unknown>>([
          () => scene.begin(),
          () => scene.add(producer),
          () => scene.end(producer, random.pick(['COMMIT', 'ABORT'])),
          () => scene.writeMarkers(),
          () => scene.world.sleep(200_000),
        ])
        results.push(await act())
        await scene.reload()
        results.push(await scene.describe(), [...scene.wanted])
      }
    })
    return results
  }))
