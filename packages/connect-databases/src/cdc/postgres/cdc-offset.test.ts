import type { SourcePosition } from '@ottla/connect'
import { expect, it } from 'vitest'
import { settingsOf } from '../../testing/fixtures.ts'
import { parseCdcOffset } from './cdc-offset.ts'
import { cdcSettings, snapshotPlanOf } from './cdc-settings.ts'

it.each<[SourcePosition, object]>([
  [{ lsn: 5 }, { commitLsn: 0n, isInSnapshot: false, partial: undefined, format: 'debezium' }],
  [{ snapshot: 'INITIAL' }, { isInSnapshot: true }],
  [{ snapshot: 'INITIAL', snapshot_completed: true }, { isInSnapshot: false }],
  [{ snapshot: 'BLOCKING' }, { isInSnapshot: false }],
  [{ snapshot: 'INCREMENTAL' }, { isInSnapshot: false }],
  [
    { snapshot: true, last_snapshot_record: true, lsn: 5, ts_usec: 1 },
    { isInSnapshot: false, format: 'legacy' },
  ],
  [
    { lsn_commit: 5, lsn: 5 },
    { format: 'legacy', boundsSlot: false },
  ],
  [
    { lsn: 5, lsn_records: 2 },
    { format: 'legacy', partial: { lsn: 5n, count: 2 } },
  ],
  [
    { lsn_commit: 1, record_format: 'legacy' },
    { format: 'legacy', boundsSlot: true },
  ],
  [
    { lsn_records: 1, record_format: 'debezium' },
    { format: 'debezium', boundsSlot: false },
  ],
  [{ lsn: 5, txId: 7, messageType: 'UPDATE' }, { partial: { lsn: 5n, count: 1, id: 7 } }],
  [{ lsn: 5, txId: 7, messageType: 'COMMIT' }, { partial: undefined }],
  [{ lsn: 5, messageType: 'MESSAGE' }, { partial: undefined }],
])('interprets the offset %j', (stored, expected) => {
  expect(parseCdcOffset(stored)).toMatchObject(expected)
})

it.each([
  ['initial', '', 'once,true,false'],
  ['always', '', 'always,true,false'],
  ['initial_only', '', 'once,false,false'],
  ['never', '', 'never,true,false'],
  ['when_needed', '', 'once,true,true'],
  ['configuration_based', 'snapshot.data', 'always,false,false'],
  ['configuration_based', 'start.stream', 'never,true,false'],
  ['configuration_based', 'snapshot.on.data.error', 'never,false,true'],
])('plans snapshots and streaming for the mode %s %s', (mode, flag, expected) => {
  const { snapshots, streams, snapshotsAfterLoss } = snapshotPlanOf(
    settingsOf(cdcSettings, { 'snapshot.mode': mode, [`snapshot.mode.configuration.based.${flag}`]: true }),
  )
  expect([snapshots, streams, snapshotsAfterLoss].join()).toBe(expected)
})
