import { expect, it, onTestFinished } from 'vitest'
import { GuardedFilter } from './guarded-filter.ts'
import type { ShownRecord } from './shown-record.ts'
import { UsageError } from './user-errors.ts'

const clock = { sleep: async () => {} }
const options = { limits: { timeMs: 60_000, memoryBytes: 64 * 1024 * 1024 }, label: 'the filter', clock }
const records = [1, 2, 3].map((offset) => ({ topic: 't', partition: 0, offset }) as ShownRecord)

const ENDLESS_BUILT_IN = '"a".repeat(2e6).indexOf("a".repeat(1e6) + "b")'

async function compiled(expression: string, signal?: AbortSignal): Promise<GuardedFilter> {
  const filter = await GuardedFilter.compile(expression, { ...options, signal })
  onTestFinished(() => filter.close())
  return filter
}

it('returns a result for each record, also for concurrent calls, and counts the records that threw', {
  tags: 'slow',
}, async () => {
  const filter = await compiled('offset === 3 ? topic.a.b : offset % 2 === 1')
  const many = Array.from({ length: 5_000 }, (_, index) => ({ ...records[0]!, offset: 10 + index }))
  const [few, all] = await Promise.all([filter.test(records), filter.test(many)])
  expect(few).toEqual([true, false, false])
  expect(all).toEqual(many.map(({ offset }) => offset % 2 === 1))
  expect(filter.failures).toEqual({ failedCount: 1, firstFailure: expect.stringContaining('t-0 at offset 3') })
})

it('terminates an uninterruptible built-in function without blocking other filters', { tags: 'slow' }, async () => {
  const [hostile, plain] = await Promise.all([compiled(ENDLESS_BUILT_IN), compiled('true')])
  const failing = hostile.test(records)
  expect(await Promise.race([failing, plain.test(records)])).toEqual([true, true, true])
  await expect(failing).rejects.toThrow('the filter took more than 2000 ms for one record')
})

it('stops in the middle of a record when its signal is aborted', async () => {
  const end = new AbortController()
  const testing = (await compiled('(() => { for (;;); })()', end.signal)).test(records)
  end.abort()
  await expect(testing).rejects.toThrow('aborted')
})

it('reports an unknown variable as a usage error', async () => {
  await expect((await compiled('unknown')).test(records)).rejects.toThrow(UsageError)
})

it('rejects code that would run during compilation', async () => {
  await expect(GuardedFilter.compile('1)}); for(;;); ({(1', options)).rejects.toThrow('is not a valid JavaScript')
})
