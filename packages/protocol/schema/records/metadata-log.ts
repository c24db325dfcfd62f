/** Records of `__cluster_metadata` about the log itself. */
import { field, record } from '../notation.ts'

export const noOpRecord = record({
  name: 'NoOpRecord',
  about: 'A no-op, written to advance the metadata log.',
  kind: 'metadata',
  id: 20,
  versions: '0',
  flexible: '0+',
  fields: [],
})

export const zkMigrationStateRecord = record({
  name: 'ZkMigrationStateRecord',
  about: 'The state of the migration from ZooKeeper.',
  kind: 'metadata',
  id: 21,
  versions: '0',
  flexible: '0+',
  fields: [field('zkMigrationState', 'int8', '0+')],
})

export const beginTransactionRecord = record({
  name: 'BeginTransactionRecord',
  about: 'Begins a metadata transaction.',
  kind: 'metadata',
  id: 23,
  versions: '0',
  flexible: '0+',
  fields: [field('name', 'string', '0+', { nullable: '0+', default: null, tag: 0 })],
})

export const endTransactionRecord = record({
  name: 'EndTransactionRecord',
  about: 'Commits a metadata transaction.',
  kind: 'metadata',
  id: 24,
  versions: '0',
  flexible: '0+',
  fields: [],
})

export const abortTransactionRecord = record({
  name: 'AbortTransactionRecord',
  about: 'Aborts a metadata transaction.',
  kind: 'metadata',
  id: 25,
  versions: '0',
  flexible: '0+',
  fields: [field('reason', 'string', '0+', { nullable: '0+', default: null, tag: 0 })],
})
