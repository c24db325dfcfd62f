// @module-tag sim
import { World } from '@ottla/platform/simulated'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { checkInSyncReplicas } from './in-sync-replicas.ts'

it('detects an in-sync replica that is missing a committed record or its whole log', async () => {
  const world = new World(1)
  const [full, empty] = [world.node('a'), world.node('b')]
  const builder = new RecordBatchBuilder({ baseOffset: 4 })
  builder.append(1_000, null, Buffer.from('v'))
  await world.run(async () => {
    await full.platform.disk.makeDirectory('/other/t-0')
    const file = await full.platform.disk.open('/other/t-0/4.log', 'create')
    await file.write([builder.buildSync()], 0)
    await file.close()
  })
  checkInSyncReplicas('t-0', [full], 5)
  expect(() => checkInSyncReplicas('t-0', [full], 6)).toThrow('a is in sync for t-0 with a log that ends at 5')
  expect(() => checkInSyncReplicas('t-0', [full, empty], 5)).toThrow('b is in sync for t-0 with a log that ends at 0')
})
