import type { Client } from '@ottla/client'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import { expect, it, onTestFinished, vi } from 'vitest'
import { planReads } from './read-plan.ts'

const partition = { topic: 'orders', partition: 0 }

/** Plans a read of a partition with offsets 2 to 7, where the first offset lookups fail with these errors. */
function planAfter(...errorNames: ErrorName[]) {
  const offsetsAt = async (_partitions: unknown, at: string) => {
    const errorName = errorNames.shift()
    if (errorName !== undefined) throw new KafkaError(errorName)
    return [at === 'earliest' ? 2 : 7]
  }
  const client = { admin: { partitions: { offsetsAt } } } as unknown as Client
  return planReads(client, [partition], { from: 'earliest', until: 'latest' }, 'read-uncommitted')
}

it('waits for a partition that has no leader yet, and reports the wait', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  expect(await planAfter('LEADER_NOT_AVAILABLE', 'OFFSET_NOT_AVAILABLE')).toMatchObject([{ from: 2, until: 7 }])
  expect(write.mock.calls.join('')).toContain('trying again')
})

it('fails immediately on a non-retriable error', async () => {
  await expect(planAfter('TOPIC_AUTHORIZATION_FAILED')).rejects.toMatchObject({
    errorName: 'TOPIC_AUTHORIZATION_FAILED',
  })
})
