import { expect, it } from 'vitest'
import { planGroups } from './group-plan.ts'
import type { PlannedTopic } from './plan.ts'
import { choosePoints } from './restore-point.ts'

const billingAt = (offset: number) => [{ groupId: 'billing', offsets: [{ topicId: 'orders', partition: 0, offset }] }]
/** The application writes one invoice for each order. */
const pointAt = (offset: number, changes = {}) => ({
  groups: { 0: billingAt(offset) },
  ends: { orders: [offset], invoices: [offset], clicks: [offset] },
  starts: {},
  ...changes,
})
const HISTORY = [90, 60, 30].map((offset) => pointAt(offset))

async function restore(history: object[], invoices: object | undefined) {
  const topicOf = (id: string, plan?: object) =>
    ({
      id,
      name: id,
      partitions: 1,
      configs: id === 'clicks' ? {} : { 'remote.storage.enable': 'TRUE' },
      plans: plan ? [{ partition: { topicId: id, partition: 0 }, ...plan }] : [],
    }) as unknown as PlannedTopic
  const topics = [
    topicOf('orders', { startOffset: 10, endOffset: 100 }),
    topicOf('invoices', invoices),
    topicOf('clicks'),
  ]
  const snapshot = { listPoints: async () => history, read: async (content: object) => ({ savedMs: 0, content }) }
  const points = await choosePoints(snapshot as never, topics, 1)
  const { groups, notes } = planGroups([billingAt(90)], points, new Map(topics.map((topic) => [topic.id, topic])), [])
  return { offset: groups[0]!.offsets[0]!.offset, notes: notes.join('\n') }
}

it.each([
  ['all its results are back', HISTORY, { endOffset: 90 }, 90],
  ['one result is lost', HISTORY, { endOffset: 89 }, 60],
  ['the marker of a commit is lost', HISTORY, { endOffset: 60, firstAbortedOffset: 55 }, 30],
  ['a leader did not respond', [pointAt(90, { ends: { invoices: [null] } }), pointAt(60)], { endOffset: 90 }, 60],
  ['another broker saved the newest point', [pointAt(90, { groups: { 1: [] } }), pointAt(60)], { endOffset: 90 }, 60],
  ['results were deleted before their copy', [pointAt(90, { starts: { invoices: [70] } }), pointAt(60)], undefined, 60],
  ['it is newer than the loss', [...HISTORY, pointAt(0, { groups: null })], undefined, 10],
  ['the loss is older than the first point of a new cluster', [pointAt(90, { noGroupsAtMs: 0 })], undefined, 10],
  ['a new cluster has a later point', [pointAt(90, { noGroupsAtMs: 0 }), pointAt(60)], { endOffset: 89 }, 60],
  ['its input has expired since', [...HISTORY, pointAt(5)], { endOffset: 5 }, 10],
])('finds the newest safe offset of a group if %s', async (_, history, invoices, offset) => {
  const notes = offset === 90 ? '' : expect.stringContaining(`repeats up to ${90 - offset} more records`)
  expect(await restore(history, invoices)).toEqual({ offset, notes })
})

it.each([[[]], [HISTORY]])('names a group that has no point before the loss (%#)', async (history) => {
  expect(await restore(history, { endOffset: 20 })).toEqual({
    offset: 90,
    notes: expect.stringMatching(/can skip.*billing/),
  })
})
