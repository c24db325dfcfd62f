// @module-tag sim
import { MatrixScene, MATRIX_TOPIC as TOPIC } from '@ottla/broker/testing'
import { expect, test } from 'vitest'

test.each(['records', 'batches'])(
  'a consumer of %s sees no truncation after a transaction that ended in a later leader epoch',
  (kind) =>
    MatrixScene.run(async (scene) => {
      const broker = scene.brokers.get('old')!
      await scene.admin.producer({ transactionalId: 't' }).transaction(async (transaction) => {
        await transaction.send(TOPIC, { key: 'a', value: 'a' })
        broker.kill()
        broker.node.restart()
        await broker.start()
      })
      await scene.world.sleep(5000)
      const seen: string[] = []
      for (const _ of [1, 2]) {
        const consumer = scene.admin.consumer({
          groupId: 'g',
          topics: [TOPIC],
          autoOffsetReset: 'earliest',
          onPositionLost: ({ verdict }) => void seen.push(verdict.kind),
        })
        const read = async () => {
          for await (const _ of kind === 'records' ? consumer : consumer.batches()) seen.push('a')
        }
        await Promise.all([read(), scene.world.sleep(10_000).then(() => consumer.close())])
      }
      expect(seen).toEqual(['a'])
    }),
)
