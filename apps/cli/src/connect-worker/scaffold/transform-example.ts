/** Returns the source, test and settings of a working example transform. `className` contains only letters and digits. */
export function transformExample(className: string) {
  const source = `import { BadRecordError, type ConnectRecord, defineTransform } from '@ottla/connect'
import { z } from 'zod'

/** Adds a line's length and a label. The method may be async, and may return several records, or null. */
export default defineTransform({
  name: '${className}',
  version: '0.1.0',
  settings: {
    label: z.string().default('item').describe('The label to add.'),
  },
  start: ({ label }) => ({
    transform({ value }: ConnectRecord<string | null, string | null>) {
      // A null value is a tombstone. An empty object leaves the record as it is.
      if (value === null) return {}
      if (value === '') throw new BadRecordError('the line is empty')
      return { value: { label, text: value, length: value.length } }
    },
  }),
})
`
  const test = `import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runTransform } from '@ottla/connect/testing'
import transform from './index.js'

test('adds the label and the length', async () => {
  const [record] = await runTransform(transform, { label: 'note' }, [{ value: 'hello' }])
  assert.deepEqual(record?.value, { label: 'note', text: 'hello', length: 5 })
})

test('rejects an empty line', async () => {
  await assert.rejects(runTransform(transform, {}, [{ value: '' }]), /the line is empty/)
})
`
  const settings = ['topics=items', 'file=/tmp/items.txt', 'transforms=own', `transforms.own.type=${className}`]
  return { source, test, settings }
}
