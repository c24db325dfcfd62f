import { expect, it } from 'vitest'
import { testContext } from '../../testing/fixtures.ts'
import { RecentRows } from './recent-rows.ts'

it('checks an idle table less and less often', async () => {
  const context = testContext()
  const recent = new RecentRows(context, 'orders', 'incrementing', 10)
  recent.add({ incrementing: 2 }, 1)
  recent.save()
  const checkedPolls: number[] = []
  for (let poll = 0; poll < 720; poll += 1) {
    context.time.ms += 5000
    await recent.findLate(async () => void checkedPolls.push(poll))
  }
  expect(checkedPolls.length).toBeLessThan(60)
  expect(checkedPolls.at(-1)).toBeGreaterThan(600)
})
