import { describe, expect, it } from 'vitest'
import { isUpToDate, LogView } from './log-view.ts'

/** A log with epoch 1 from offset 0, epoch 3 from offset 4 and epoch 4 from offset 6. The log end offset is 9. */
function someLog(): LogView {
  const epochs = [
    { epoch: 1, startOffset: 0 },
    { epoch: 3, startOffset: 4 },
    { epoch: 4, startOffset: 6 },
  ]
  return new LogView({ startOffset: 0, startEpoch: 0, endOffset: 9, epochs, newestSnapshot: undefined })
}

describe('LogView', () => {
  it('returns the epoch of an offset and the end offset of an epoch', () => {
    const log = someLog()
    expect([0, 3, 4, 5, 6, 8].map((offset) => log.epochAt(offset))).toEqual([1, 1, 3, 3, 4, 4])
    expect([0, 1, 2, 3, 4, 5].map((epoch) => log.endOf(epoch))).toEqual([
      { epoch: 0, offset: 0 },
      { epoch: 1, offset: 4 },
      { epoch: 1, offset: 4 },
      { epoch: 3, offset: 6 },
      { epoch: 4, offset: 9 },
      { epoch: 4, offset: 9 },
    ])
  })

  it("finds the diverging epoch of a follower's log", () => {
    const log = someLog()
    const matching = [
      { offset: 0, epoch: 0 },
      { offset: 2, epoch: 1 },
      { offset: 4, epoch: 1 },
      { offset: 9, epoch: 4 },
    ]
    for (const end of matching) expect(log.compare(end)).toEqual({ kind: 'matches' })
    expect(log.compare({ offset: 5, epoch: 1 })).toEqual({ kind: 'diverges', end: { epoch: 1, offset: 4 } })
    expect(log.compare({ offset: 5, epoch: 2 })).toEqual({ kind: 'diverges', end: { epoch: 1, offset: 4 } })
    expect(log.compare({ offset: 12, epoch: 4 })).toEqual({ kind: 'diverges', end: { epoch: 4, offset: 9 } })
  })

  it("computes the truncation offset from the leader's diverging epoch", () => {
    const log = someLog()
    expect(log.commonOffset({ epoch: 4, offset: 7 })).toBe(7)
    // The leader never had epoch 3 or 4, and the local log has no records of the leader's epoch 2.
    expect(log.commonOffset({ epoch: 2, offset: 8 })).toBe(4)
    expect(log.commonOffset({ epoch: 0, offset: 0 })).toBe(0)
  })

  it('drops the epochs of truncated records', () => {
    const log = someLog()
    log.cut(4)
    expect(log.end).toEqual({ offset: 4, epoch: 1 })
    log.cut(0)
    expect(log.end).toEqual({ offset: 0, epoch: 0 })
  })

  it('ignores a sync that started before a truncation', () => {
    const log = someLog()
    const { cutCount } = log
    log.cut(6)
    log.append({ baseOffset: 6, endOffset: 9, epochs: [{ epoch: 5, startOffset: 6 }] })
    log.synced(9, cutCount)
    expect(log.syncedOffset).toBe(6)
    log.synced(9, log.cutCount)
    expect(log.isSynced).toBe(true)
  })

  it('rejects records with an offset gap or an older epoch', () => {
    const log = someLog()
    const epochs = [{ epoch: 4, startOffset: 10 }]
    expect(() => log.append({ baseOffset: 10, endOffset: 11, epochs })).toThrow(
      'append at offset 10, but the log ends at 9',
    )
    const older = [{ epoch: 3, startOffset: 9 }]
    expect(() => log.append({ baseOffset: 9, endOffset: 10, epochs: older })).toThrow('append in epoch 3 after epoch 4')
  })
})

describe('isUpToDate', () => {
  it('compares the last epoch first, then the end offset', () => {
    expect(isUpToDate({ offset: 3, epoch: 5 }, { offset: 9, epoch: 4 })).toBe(true)
    expect(isUpToDate({ offset: 9, epoch: 4 }, { offset: 9, epoch: 4 })).toBe(true)
    expect(isUpToDate({ offset: 8, epoch: 4 }, { offset: 9, epoch: 4 })).toBe(false)
    expect(isUpToDate({ offset: 99, epoch: 3 }, { offset: 1, epoch: 4 })).toBe(false)
  })
})
