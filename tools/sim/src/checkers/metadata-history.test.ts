// @module-tag sim
import { RecordBatchBuilder } from '@ottla/protocol/record'
import type { LogStore } from '@ottla/raft'
import { describe, expect, it } from 'vitest'
import { MetadataHistory } from './metadata-history.ts'

async function batch(baseOffset: number): Promise<Uint8Array> {
  const builder = new RecordBatchBuilder({ baseOffset })
  builder.append(1, null, Uint8Array.of(baseOffset))
  return builder.build()
}

/** Creates a history of two batches, of which the first is flushed. */
async function scene() {
  const history = new MetadataHistory()
  let endOffset = 0
  const log = history.watched({
    get endOffset() {
      return endOffset
    },
    append: () => {
      endOffset += 1
      return Promise.resolve()
    },
    flush: () => Promise.resolve(),
  } as unknown as LogStore)
  await log.append(await batch(0))
  await log.flush()
  await log.append(await batch(1))
  return history
}

describe('the metadata log end offset after a restart', () => {
  it('is not below the flushed offset', async () => {
    const history = await scene()
    history.lostPower()
    expect(() => history.cut(0)).toThrow('the log ends at 0, and all up to 1 was synced')
  })

  it('counts as flushed after a power loss', async () => {
    const history = await scene()
    history.lostPower()
    history.cut(2)
    expect(history.durableEnd).toBe(2)
    expect(() => history.cut(1)).toThrow('all up to 2 was synced')
  })

  it('does not count as flushed after a kill', async () => {
    const history = await scene()
    history.cut(2)
    expect(history.durableEnd).toBe(1)
    history.lostPower()
    history.cut(1)
    expect(history.endOffset).toBe(1)
  })
})
