import { startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { deleteGroupOffsets } from './delete-offsets.ts'
import { findGroups } from './find-groups.ts'
import { applyOffsetReset, planOffsetReset } from './reset-offsets.ts'

let broker: Awaited<ReturnType<typeof startDiskBroker>>
let client: Client
beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'offsets.topic.num.partitions': '1' } })
  client = await connect({ bootstrapServers: broker.bootstrap })
  succeeded(await client.admin.topics.create([{ name: 'orders', partitions: 2 }]))
  await client.produce('orders', [
    { partition: 0, value: Buffer.from('a') },
    { partition: 0, value: Buffer.from('b') },
  ])
})
afterAll(async () => {
  await client.close()
  await broker.stop()
})

const ORDERS = [{ topic: 'orders', partitions: [] }]

it('plans a reset without committing it, and reports a target outside the log', async () => {
  const notices: string[] = []
  const onAdjusted = (notice: string) => notices.push(notice)
  const plan = await planOffsetReset(client, 'billing', {
    target: { kind: 'offset', by: 1 },
    topics: ORDERS,
    onAdjusted,
  })
  expect(plan.map(({ newOffset }) => newOffset)).toEqual([1, 0])
  expect(notices).toEqual(['1 is beyond the last offset of orders-1; using 0'])
  expect(await client.admin.groups.committed('billing')).toEqual([])

  await applyOffsetReset(client, 'billing', plan)
  const shifted = await planOffsetReset(client, 'billing', { target: { kind: 'shift', by: 1 }, topics: 'committed' })
  expect(shifted.map(({ newOffset }) => newOffset)).toEqual([2, 0])
  expect(await findGroups(client.admin, { consumersOnly: true })).toMatchObject([{ groupId: 'billing' }])
})

it('rejects a reset of partitions that do not exist', async () => {
  const topics = [{ topic: 'orders', partitions: [1, 7] }]
  await expect(planOffsetReset(client, 'billing', { target: { kind: 'latest' }, topics })).rejects.toThrow(
    'there is no orders-7',
  )
})

it('throws or reports a group-level error when deleting offsets', async () => {
  const error = { errorName: 'GROUP_ID_NOT_FOUND' }
  await expect(deleteGroupOffsets(client.admin, 'absent', ORDERS, 'throw')).rejects.toMatchObject(error)
  expect(await deleteGroupOffsets(client.admin, 'absent', ORDERS, 'report')).toMatchObject([
    { partition: 0, error },
    { partition: 1, error },
  ])
})
