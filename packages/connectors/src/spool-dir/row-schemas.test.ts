import { sourceContext } from '@ottla/connect'
import { expect, it } from 'vitest'
import { RowSchemas } from './row-schemas.ts'

it('reports a time that loses digits, and not one that only ends in zeros', () => {
  const gaps: unknown[] = []
  const settings = { 'value.schema': '', 'key.schema': '', 'parser.timestamp.date.formats': [] }
  const { dates } = new RowSchemas(settings as never, sourceContext({ reportGap: (gap) => gaps.push(gap) })).spelling
  for (const text of ['2024-03-01 10:00:00.123000', '2024-03-01 10:00:00.123406']) dates.timestamp(text)
  dates.day('2024-03-01 10:00:00.999999')
  expect(gaps).toMatchObject([{ code: 'PRECISION_LOST', detail: expect.stringContaining('.123406') }])
})
