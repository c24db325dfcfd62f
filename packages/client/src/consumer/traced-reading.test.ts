// @ts-nocheck
import { expect, it, vi } from 'vitest'
import { play, t0 } from '../testing/consumer-scene.ts'

it('traces polls and loops with their group and start time', () =>
  play(async ({ stub, consume }) => {
    stub.tracing = { isOn: true, polled: vi.fn() }
    stub.append('t', 0, ['a', 'b', 'c', 'd'])
    const consumer = consume()
    const sinceMs = stub.clock.now()
    await consumer.poll({ recordsMax: 1 })
    for await (const _ of consumer) break
    for await (const _ of consumer.batches()) void consumer.close()
    expect(stub.tracing.polled.mock.calls).toMatchObject(
      [{ recordCount: 1, record: { value: 'a' }, headers: [[]] }, { record: { value: 'b' } }, { recordCount: 2 }].map(
        (one) => [[{ ...t0, ...one }], sinceMs, 'g'],
      ),
    )
  }))

it.each([
  ['eachRecord', true, 1],
  ['eachBatch', undefined, 1],
  ['eachRecord', false, 0],
])('runs %s with isTraced=%s in %i spans', (kind, isTraced, spanCount) =>
  play(async ({ stub, consume }) => {
    stub.tracing = { isOn: true, process: vi.fn((_records, _group, handle) => handle()) }
    stub.append('t', 0, ['a'])
    await expect(consume().run({ isTraced, [kind]: () => Promise.reject(new Error('handled')) })).rejects.toThrow(
      'handled',
    )
    expect(stub.tracing.process.mock.calls).toMatchObject(
      Array(spanCount).fill([{ ...t0, recordCount: 1 }, 'g', expect.any(Function)]),
    )
  }),
)
