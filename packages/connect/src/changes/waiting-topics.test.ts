import { expect, it } from 'vitest'
import type { SinkContext } from '../define/connector.ts'
import type { SinkRecord } from '../record.ts'
import { TableBlockedError } from './table-mismatch.ts'
import { WaitingTopics } from './waiting-topics.ts'

const record = { originalTopic: 'orders', originalPartition: 0, originalOffset: 7 } as SinkRecord
const locked = new TableBlockedError('another session is using it', { isBrief: true })
const working = new TableBlockedError('its old rows are being removed', { isBrief: true, isOver: () => true })

/** Makes an attempt every three seconds, and returns the task's wait after each. */
async function attempt(errors: readonly TableBlockedError[]) {
  let nowMs = 0
  let shown: string | null = null
  const ignore = () => {}
  const waiting = new WaitingTopics({
    platform: { clock: { monotonicMs: () => nowMs } },
    logger: { info: ignore },
    pause: ignore,
    seek: ignore,
    resume: ignore,
    reportWait: (reason: string | null) => {
      shown = reason
    },
  } as unknown as SinkContext)
  const waits: (string | null)[] = []
  for (const error of errors) {
    await waiting.wait(record, error)
    waits.push(shown)
    nowMs += 3000
    waiting.retryDue()
  }
  waiting.retryDue([record])
  return [...waits, shown]
}

it('shows a table whose slow change keeps failing on a lock, until it succeeds', async () => {
  const waits = await attempt(Array(4).fill([working, locked]).flat())
  const [whileWorking, whileLocked] = [working, locked].map(({ message }) => expect.stringContaining(message))
  expect(waits).toEqual([...Array(6).fill(null), whileWorking, whileLocked, null])
})

it('does not show slow changes that meet no lock', async () => {
  expect(await attempt(Array(8).fill(working))).toEqual(Array(9).fill(null))
})
