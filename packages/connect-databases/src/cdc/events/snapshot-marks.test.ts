import { expect, it } from 'vitest'
import type { ChangeEvent } from './change-events.ts'
import { SnapshotMarks } from './snapshot-marks.ts'

it.each([
  [[3, 0, 2], 'first true last_in_data_collection first_in_data_collection last'],
  [[1, 1, 1, 0], 'first last_in_data_collection last'],
  [[0, 2], 'first_in_data_collection last'],
  [[1], 'last'],
  [[0], ''],
])('marks the snapshot of tables with %j rows as Debezium does', (rowCounts, expected) => {
  const marks = new SnapshotMarks()
  const events: (ChangeEvent | undefined)[] = []
  const event = { topic: 't', key: null, sourceOffset: null, value: { source: { snapshot: 'true' } } }
  for (const rowCount of rowCounts) {
    marks.nextTable()
    for (let row = 0; row < rowCount; row += 1) events.push(marks.add(event))
  }
  const all = [...events, marks.end()].filter((one) => one !== undefined)
  expect(all.map(({ value }) => (value as typeof event.value).source.snapshot).join(' ')).toBe(expected)
})
