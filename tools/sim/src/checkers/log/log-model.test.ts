// @module-tag sim
import { batches, RecordBatchBuilder } from '@ottla/protocol/record'
import { DEFAULT_LOG_CONFIG } from '@ottla/storage'
import { expect, it } from 'vitest'
import { LogModel } from './log-model.ts'

it.each([
  { nextOffset: 1, startOffset: 1, isPossible: true },
  { nextOffset: 1, startOffset: 0, isPossible: false },
  { nextOffset: 0, startOffset: 1, isPossible: false },
])(
  'allows for a failed append only in unknown offsets below the start: %o',
  ({ nextOffset, startOffset, isPossible }) => {
    const model = new LogModel({ topic: 't', topicId: 'id', partition: 0, config: DEFAULT_LOG_CONFIG })
    const records = [{ key: 'k', value: 'v', timestampMs: 0 }]
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }
    const failed = { ...producer, number: 1, records, leaderEpoch: 0, sentMs: 0 }
    const next = { ...failed, number: 2, producerId: 8 }
    for (const batch of [failed, next]) model.submit(batch)
    model.reject([failed], true)
    model.acknowledge([next], { baseOffset: nextOffset, stampMs: -1 })
    model.beginRecovery()
    model.logStart = startOffset
    model.endRecovery(nextOffset + 1, true)
    expect(model.mayHaveUnreadTransactionBelow(startOffset)).toBe(isPossible)
    expect([model.isPredictable(7), model.forgetful.size]).toEqual([!isPossible, 0])
  },
)

/** Returns a model with one append in flight, and that batch as a log returns it. */
function submitOne() {
  const model = new LogModel({ topic: 't', topicId: 'id', partition: 0, config: DEFAULT_LOG_CONFIG })
  const builder = new RecordBatchBuilder({})
  builder.append(0, Buffer.from('k'), Buffer.from('v'))
  const view = [...batches(builder.buildSync())][0]!
  const records = [{ key: 'k', value: 'v', timestampMs: 0 }]
  const producer = { producerId: -1, producerEpoch: -1, baseSequence: -1, isTransactional: false }
  const batch = { ...producer, number: 1, records, leaderEpoch: view.partitionLeaderEpoch, sentMs: 0 }
  model.submit(batch)
  return { model, batch, view }
}

it('recognizes a deleted batch that returns because the log start offset was never durable', () => {
  const { model, batch, view } = submitOne()
  model.acknowledge([batch], { baseOffset: 0, stampMs: -1 })
  model.forgetAll()
  expect(model.note(view).number).toBe(1)
})

it.each([true, false])(
  'lets a power loss bring back a failed append only after an interrupted truncation: %s',
  (isInterrupted) => {
    const { model, batch, view } = submitOne()
    model.reject([batch], true)
    if (isInterrupted) model.truncatedTo = 0
    model.beginRecovery()
    model.endRecovery(0, false)
    model.beginRecovery()
    if (isInterrupted) expect(model.note(view).number).toBe(1)
    else expect(() => model.note(view)).toThrow('no producer sent the batch')
  },
)
