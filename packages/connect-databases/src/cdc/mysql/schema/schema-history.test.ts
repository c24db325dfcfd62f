import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { type SourcePosition, sourceContext } from '@ottla/connect'
import { expect, it, onTestFinished } from 'vitest'
import { settingsOf } from '../../../testing/fixtures.ts'
import { parseBinlogOffset } from '../binlog-offset.ts'
import { binlogSettings, FILE_HISTORY } from '../binlog-settings.ts'
import { Catalog } from './catalog.ts'
import { openHistoryStore } from './history-store.ts'
import { type HistoryRecord, SchemaHistory } from './schema-history.ts'

const entry = (ddl: string, position: SourcePosition, server = 'db'): HistoryRecord => ({
  source: { server },
  position: { file: 'b.1', ...position },
  ts_ms: 0,
  databaseName: 's',
  ddl,
  tableChanges: [],
})
const ADD = 'ALTER TABLE t ADD b int'

it.for(['file', 'topic'])(
  'stores each statement once in a %s, and replays those before an offset',
  { tags: 'slow' },
  async (kind) => {
    const directory = mkdtempSync(join(tmpdir(), 'ottla-history-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const broker = kind === 'topic' ? await startDiskBroker() : undefined
    onTestFinished(() => broker?.stop())
    const settings = broker
      ? {
          'schema.history.internal.kafka.topic': 'h',
          'schema.history.internal.kafka.bootstrap.servers': broker.bootstrap,
        }
      : { 'schema.history.internal': FILE_HISTORY, 'schema.history.internal.file.filename': join(directory, 'h') }
    const store = openHistoryStore(settingsOf(binlogSettings, settings), sourceContext())
    onTestFinished(() => store.close())
    const history = new SchemaHistory(store, 'db')
    const columnsAt = async (pos: number, file = 'b.1') => {
      const catalog = new Catalog('utf8', 0)
      return (
        (await history.recover(catalog, parseBinlogOffset({ file, pos }))) &&
        catalog.find({ schema: 's', name: 't' })?.columns.length
      )
    }
    expect(await columnsAt(4)).toBe(false)
    await store.append(['', JSON.stringify(entry('USE s', { pos: 4 }, 'other'))])
    expect(await columnsAt(4)).toBe(false)
    const created = entry('CREATE TABLE t (a int)', { pos: 10, snapshot: true })
    const added = entry(ADD, { pos: 20, gtids: '0-1-5' })
    await history.append([
      created,
      added,
      created,
      added,
      entry(ADD, { pos: 20 }),
      entry(ADD, { pos: 90, gtids: '0-1-5' }),
    ])
    await store.append([JSON.stringify(added)])
    expect([await columnsAt(9), await columnsAt(19), await columnsAt(20), await columnsAt(4, 'b.2')]).toEqual([
      undefined,
      1,
      2,
      2,
    ])
    let count = 0
    for await (const _record of store.read()) count += 1
    expect(count).toBe(6)
    await store.append(['{}'])
    await expect(columnsAt(4)).rejects.toThrow(new RegExp(`the ${kind} .* not schema history`))
    if (broker === undefined) return
    await using client = await connect({ bootstrapServers: broker.bootstrap })
    expect(await client.admin.topics.describe(['h'])).toMatchObject([{ partitions: [{}] }])
  },
)
