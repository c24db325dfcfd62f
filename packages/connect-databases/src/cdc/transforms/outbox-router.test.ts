import { type ConnectorContext, type ConnectValue, schemas, sourceRecord } from '@ottla/connect'
import { JsonWriter, parseExactJson } from '@ottla/connect/formats'
import { expect, it, vi } from 'vitest'
import { outboxEventRouter } from './outbox-router.ts'

const text = schemas.string({ optional: true })
const at = schemas.int64({ name: 'io.debezium.time.MicroTimestamp' })
const row = schemas.struct({
  id: text,
  aggregatetype: text,
  aggregateid: text,
  payload: text,
  at,
  lane: schemas.int32(),
})
const valueSchema = schemas.struct({ after: row, op: text }, { name: 'db.outbox.Envelope' })

function event(payload: string, op = 'c') {
  const after = { id: 'e1', aggregatetype: 'order', aggregateid: '7', payload, at: 1_704_067_200_123_456, lane: 2 }
  return sourceRecord({ topic: 'db.outbox', valueSchema, value: { op, after } })
}

it.each<[string, ConnectValue]>([
  [
    '[{"a": 1}, {"a": 9007199254740993, "b": [null, 1.5, 2]}]',
    [
      { a: 1, b: null },
      { a: 9007199254740993n, b: [null, 1.5, 2] },
    ],
  ],
  ['{"mixed": [1, "a"]}', '{"mixed": [1, "a"]}'],
  ['{"cut": ', '{"cut": '],
])('expands the payload %s, or keeps it if no schema describes it', (payload, value) => {
  const router = outboxEventRouter.create({ 'table.expand.json.payload': 'true' })
  const routed = router.apply(event(payload))!
  expect(routed).toMatchObject({ topic: 'outbox.event.order', key: '7', value })
  expect(router.apply(event(payload))!.valueSchema).toBe(routed.valueSchema)
})

it.each(['warn', 'error'] as const)('logs the first dropped update at the level %s', (level) => {
  const log = vi.fn()
  const logger = { [level]: log } as unknown as ConnectorContext['logger']
  const router = outboxEventRouter.create({ 'table.op.invalid.behavior': level }, logger)
  expect([router.apply(event('', 'u')), router.apply(event('', 'u'))]).toEqual([null, null])
  expect(log.mock.calls).toEqual([[{ topic: 'db.outbox' }, expect.stringContaining('dropped')]])
})

it('takes the timestamp and the partition from columns, and reports updates and missing columns', () => {
  const apply = (settings: Record<string, string>, op?: string) =>
    outboxEventRouter.create(settings).apply(event('', op))
  const placed = { 'table.field.event.timestamp': 'at', 'table.fields.additional.placement': 'lane:partition' }
  expect(apply(placed)).toMatchObject({ timestamp: 1_704_067_200_123, partition: 2 })
  expect(apply({}, 'u')).toBeNull()
  expect(() => apply({ 'table.op.invalid.behavior': 'fatal' }, 'u')).toThrow('was updated')
  expect(() => apply({ 'route.by.field': 'kind', 'table.field.event.payload': 'body' })).toThrow(
    /has no column kind, body. Name your columns in \S+route.by.field, \S+event.payload\. .*its columns are id, /,
  )
})

it.each([
  '{"id": 1, "coupon": null}',
  '{"tags": [], "nested": {"none": [null], "deep": [[], []]}}',
  '{"lines": [{"sku": "a"}, {"sku": "b", "gift": true}, {"gift": null}, {}, null]}',
  '[{"a": {"x": 1}}, {"a": {"y": [1]}}, {"a": {"y": []}}, {"b": 1}]',
  '[{"a": []}, {"a": "text"}]',
  '{"mixed": [1, "a"], "_untyped": null}',
  '{"_untyped": 1, "a": null}',
  '{"large": 123456789012345678901234567890}',
  '[]',
  '42',
  'null',
])('with exact.values, publishes the payload %s as it was inserted', (payload) => {
  const router = outboxEventRouter.create({ 'table.expand.json.payload': 'true', 'exact.values': 'true' })
  const onLoss = vi.fn()
  router.watchLosses!(onLoss)
  const { valueSchema, value } = router.apply(event(payload))!
  const written = new JsonWriter({ writesNumericDecimals: true, replacesNull: false }).writerOf(valueSchema)(value)
  expect(parseExactJson(written)).toEqual(parseExactJson(payload))
  expect(onLoss).not.toHaveBeenCalled()
})

it('with exact.values, keeps the fields that a converter with schemas had without it', () => {
  const router = outboxEventRouter.create({ 'table.expand.json.payload': 'true', 'exact.values': 'true' })
  expect(router.apply(event('{"id": 1, "coupon": null}'))!.value).toEqual({ id: 1, _untyped: '{"coupon":null}' })
  expect(router.apply(event('plain words'))!.value).toBe('plain words')
})

it.each([null, 'order placed'])("leaves a row with the route %s in its table's topic, and reports it", (route) => {
  const router = outboxEventRouter.create({ 'route.invalid.behavior': 'keep' })
  const onLoss = vi.fn()
  router.watchLosses!(onLoss)
  const record = sourceRecord({ ...event(''), value: { op: 'c', after: { aggregatetype: route } } })
  expect(router.apply(record)).toBe(record)
  expect(router.apply(event(''))!.topic).toBe('outbox.event.order')
  expect(onLoss.mock.calls).toEqual([[expect.stringContaining('stays in db.outbox')]])
})
