import { type Properties, schemas } from '@ottla/connect'
import { captureSettings } from '../cdc/events/capture-settings.ts'
import { CapturedTable } from '../cdc/events/captured-table.ts'
import { ChangeEvents } from '../cdc/events/change-events.ts'
import { readInt64 } from '../sql/row-struct.ts'
import { settingsOf, testContext } from './fixtures.ts'

/** Creates the parts of a connector without a database. Its tables have the columns `id`, `name` and `count`. */
export function testCapture(changes: object = {}, properties: Properties = {}) {
  const settings = settingsOf(captureSettings, changes)
  const context = testContext({ properties })
  const integer = { type: { schema: schemas.int64(), read: readInt64 }, sqlType: { name: 'int8' }, isNullable: false }
  const string = {
    type: { schema: schemas.string(), read: String },
    sqlType: { name: 'varchar', length: 8 },
    isNullable: true,
  }
  const columns = [
    { ...integer, name: 'id' },
    { ...string, name: 'name', comment: 'note' },
    { ...integer, name: 'count', default: 7 },
  ]
  const capture = { settings, context, sourceSchema: schemas.struct({}), namespace: 'schema' } as const
  const tableOf = (name: string, keyNames = ['id']) =>
    new CapturedTable<string>(
      {
        schema: 's',
        name,
        keyNames,
        columns: name === 'signals' ? columns.map((column) => ({ ...column, ...string })) : columns,
      },
      capture,
    )
  return { settings, context, events: new ChangeEvents(settings, context), table: tableOf('t'), tableOf }
}

/** Parses a change such as `1,a,5>2,a,5`. A missing side makes it an insert or a delete, and `?` is an omitted cell. */
export function parseRowChange(summary: string) {
  const [before, after] = summary
    .split('>')
    .map((row) => (row === '' ? undefined : row.split(',').map((cell) => (cell === '?' ? undefined : cell))))
  return { kind: before === undefined ? 'c' : after === undefined ? 'd' : 'u', before, after } as const
}
