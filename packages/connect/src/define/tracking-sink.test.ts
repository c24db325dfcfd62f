// @module-tag slow
import { expect, test } from 'vitest'
import { simulateConnect } from '../testing/simulated-connect.ts'
import { sinkContext } from './context.ts'
import { defineTrackingSink } from './tracking-sink.ts'

function createLedger() {
  const stored = { offset: 1, rows: [] as unknown[] }
  const plugin = defineTrackingSink({
    name: 'Ledger',
    settings: {},
    start: (_settings, { reader, seek, assignment }) => ({
      open: (partitions) => seek(partitions.map((partition) => ({ ...partition, offset: stored.offset }))),
      put(records) {
        if (records.length === 0) return
        stored.rows.push(...records.map(({ value, error }) => (error === undefined ? value : 'failed')))
        stored.offset = reader.position(assignment()[0]!)
      },
    }),
  })
  return { stored, plugin }
}

test('a tracking sink starts at its own position, and gets a record that cannot be converted', () =>
  simulateConnect(async ({ client, start, eventually }) => {
    const { stored, plugin } = createLedger()
    await client.produce('in', [{ value: '"stored"' }, { value: '{' }, { value: '"new"' }])
    const { herder } = await start('a', [plugin])
    await herder.putConnector('x', {
      'connector.class': 'Ledger',
      topics: 'in',
      'value.converter': 'JsonConverter',
      'value.converter.schemas.enable': 'false',
    })
    await eventually(() => expect(stored).toEqual({ offset: 3, rows: ['failed', 'new'] }))
  }))

test('a tracking sink does not start without a reader', async () => {
  await expect(createLedger().plugin.startTask({}, sinkContext())).rejects.toThrow('cannot run Ledger')
})
