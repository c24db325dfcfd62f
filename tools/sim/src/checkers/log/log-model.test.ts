// @module-tag sim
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
