import { expect, test } from 'vitest'
import { findStatelessGroups } from './service-state.ts'

test('findStatelessGroups still finds the groups whose state is not copied', () => {
  const query = '_confluent-ksql-default_query_CTAS_TOTALS_1'
  const uncopied = ['shop-totals-changelog', '_confluent-ksql-default__command_topic']
  expect(findStatelessGroups(['billing', 'shop', query], uncopied)).toEqual({
    omittedIds: new Set([query]),
    notes: [expect.stringContaining('SQL'), expect.stringContaining('the Streams application shop')],
  })
})
