import { expect, test } from 'vitest'
import { addDetails, addRemedy } from './error-text.ts'

test('keeps the details last, in whatever order the layers add their parts', () => {
  const inner = addDetails('no such table.', 'SELECT 1')
  expect(addRemedy(addDetails(inner, 'line 1'), 'Create it. Restart')).toBe(
    'no such table. Create it. Restart. Details: SELECT 1; line 1',
  )
  expect(addRemedy(addDetails('it failed.', undefined), 'Retry')).toBe('it failed. Retry')
})
