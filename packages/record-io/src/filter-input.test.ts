import { expect, it } from 'vitest'
import { describeRounding } from './filter-input.ts'

it.each(['value.id == 9007199254740993', 'value.id == "9007199254740993"', 'key.id == 9007199254740993n'])(
  'warns that %s rounds',
  (expression) => expect(describeRounding(expression)).toContain("valueText.includes('9007199254740993')"),
)

it.each([
  'value.id == 9007199254740991',
  'value.share > 0.12345678901234567890',
  "valueText.includes('9007199254740993')",
])('does not warn of %s', (expression) => expect(describeRounding(expression)).toBeUndefined())
