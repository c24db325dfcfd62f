import type { SourcePosition } from '@ottla/connect'
import { expect, it } from 'vitest'
import { hex } from '../../testing/fixtures.ts'
import { GtidSet } from './binlog/gtid-set.ts'
import { formatBinlogOffset, parseBinlogOffset } from './binlog-offset.ts'
import { BinlogProgress } from './binlog-progress.ts'

const eventAt = (start: number) => ({
  type: 0,
  start,
  end: start + 10,
  serverId: 7,
  timestampSeconds: 5,
  body: hex(''),
})
const progressFrom = (stored: SourcePosition, isMariadb = true) =>
  new BinlogProgress(parseBinlogOffset({ file: 'b.1', pos: 100, ...stored }), {
    isMariadb,
    countsAnnotations: isMariadb,
  })

it.each([true, false])(
  "writes Debezium's offsets inside and between transactions (with annotations: %s)",
  (isMariadb) => {
    const progress = progressFrom({ gtids: '0-1-1' }, isMariadb)
    const [before, after] = ['0-1-1', '0-1-2'].map((gtids) => ({ ts_sec: 5, file: 'b.1', gtids }))
    const inside = { ...before, pos: 100, server_id: 7, ...(isMariadb && { annotate_rows: true }) }
    expect(progress.boundaryOffset).toBeUndefined()
    progress.gtid = { source: '0', sequence: 2, text: '0-1-2' }
    progress.begin('b.1', eventAt(100))
    progress.count()
    expect(progress.rowOffset(eventAt(110), 3)).toEqual({ ...inside, event: 1, row: 3 })
    expect(progress.historyPosition('b.1', eventAt(110))).toEqual({ ...inside, event: 1 })
    expect(progress.eventOffset('b.1', eventAt(110), true)).toEqual({ ...inside, event: 2 })
    progress.complete('b.1', 120, 5)
    progress.complete('b.1', 130, 0)
    expect([progress.boundaryOffset, progress.gtid]).toEqual([{ ...after, pos: 130 }, undefined])
    expect(['b.1', 'b.2'].map((file) => progress.eventOffset(file, eventAt(140), false).pos)).toEqual([130, 140])
    expect(progress.historyPosition('b.1', eventAt(140))).toEqual({ ...after, pos: 150, server_id: 7 })
    progress.begin('b.1', eventAt(150))
    expect(progress.boundaryOffset).toBeUndefined()
  },
)

it.each<[SourcePosition, number, string, boolean?]>([
  [{ event: 1, row: 2 }, 100, 'all 2 0'],
  [{ event: 1, row: 2 }, 200, '0 0 0'],
  [{ event: 1, row: 2, file: 'b.0' }, 100, '0 0 0'],
  [{ file: 'b.0' }, 80, '0 0 0'],
  [{ row: 1 }, 80, 'all 1 0'],
  [{ row: 1 }, 80, 'all all 0', false],
  [{ gtids: '' }, 80, 'all all 0'],
  [{ gtids: '0-1-1' }, 80, '0 0 0'],
  [{ event: 2, transaction_id: 'x' }, 100, 'all all end'],
  [{ event: 2 }, 100, 'all all 0'],
  [{ event: 2, row: 1, transaction_id: 'x' }, 100, 'all all 1'],
])(
  'after the offset %j, knows the written rows of a transaction at %i',
  (stored, start, expected, isMariadb = true) => {
    const progress = progressFrom(stored, isMariadb)
    progress.begin('b.1', eventAt(start))
    const written = [0, 10, 20].map((distance) => {
      if (distance > 0) progress.count()
      return progress.isEndWritten ? 'end' : progress.writtenRows('b.1', eventAt(start + distance))
    })
    expect(written.join(' ').replaceAll('Infinity', 'all')).toBe(expected)
  },
)

it("recognizes the statement at which Debezium stopped, and each release's mark of a snapshot", () => {
  expect([80, 90].map((start) => progressFrom({ gtids: '0-1-1' }).writtenRows('b.1', eventAt(start)))).toEqual([
    0,
    Infinity,
  ])
  const marks = [
    { snapshot: true },
    { snapshot: 'INITIAL' },
    { snapshot: 'INITIAL', snapshot_completed: true },
    { snapshot: 'BLOCKING' },
  ]
  expect(marks.map((mark) => parseBinlogOffset({ file: '', pos: 4, ...mark }).isInSnapshot)).toEqual([
    true,
    true,
    false,
    false,
  ])
  expect(formatBinlogOffset({ file: 'f', position: 4, gtids: new GtidSet() }, 1)).toEqual({
    ts_sec: 1,
    file: 'f',
    pos: 4,
  })
})
