/** The rules by which a catalog turns a commit into new metadata. */
import { assert, maxOf } from '@ottla/platform'
import type { IcebergType, TableMetadata } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { ConflictError, type NewTable, type TableCommit, type TableRequirement, type TableUpdate } from './catalog.ts'

export function createMetadata(
  { schema, spec, properties }: NewTable,
  { uuid, location, nowMs }: { readonly uuid: string; readonly location: string; readonly nowMs: number },
): TableMetadata {
  return {
    'format-version': 2,
    'table-uuid': uuid,
    location,
    'last-sequence-number': 0,
    'last-updated-ms': nowMs,
    'last-column-id': findHighestId(schema),
    schemas: [schema],
    'current-schema-id': schema['schema-id'],
    'partition-specs': [spec],
    'default-spec-id': spec['spec-id'],
    'last-partition-id': Math.max(999, maxOf(spec.fields.map((field) => field['field-id']))),
    'sort-orders': [{ 'order-id': 0, fields: [] }],
    'default-sort-order-id': 0,
    properties,
    'current-snapshot-id': -1,
    snapshots: [],
    refs: {},
    'snapshot-log': [],
    'metadata-log': [],
  }
}

/** Throws a `ConflictError` if a requirement does not hold. */
export function applyCommit(
  metadata: TableMetadata,
  { requirements, updates }: TableCommit,
  nowMs: number,
): TableMetadata {
  const failed = requirements.find((requirement) => !holds(requirement, metadata))
  if (failed !== undefined) throw new ConflictError(`the table has changed: ${failed.type} failed`)
  // Java's reader rejects metadata whose times go back, which they would if the workers' clocks differ.
  let next = { ...metadata, 'last-updated-ms': Math.max(nowMs, metadata['last-updated-ms']) }
  for (const update of updates) next = { ...next, ...applyUpdate(next, update) }
  return next
}

function holds(requirement: TableRequirement, metadata: TableMetadata): boolean {
  switch (requirement.type) {
    case 'assert-table-uuid':
      return requirement.uuid === metadata['table-uuid']
    case 'assert-ref-snapshot-id':
      return requirement['snapshot-id'] === (metadata.refs?.[requirement.ref]?.['snapshot-id'] ?? null)
    case 'assert-current-schema-id':
      return requirement['current-schema-id'] === metadata['current-schema-id']
    case 'assert-last-assigned-field-id':
      return requirement['last-assigned-field-id'] === metadata['last-column-id']
  }
}

function applyUpdate(metadata: TableMetadata, update: TableUpdate): Partial<TableMetadata> {
  const { schemas, snapshots = [], refs = {}, 'snapshot-log': log = [] } = metadata
  switch (update.action) {
    case 'add-snapshot': {
      const number = update.snapshot['sequence-number']
      if (number <= metadata['last-sequence-number']) throw new ConflictError(`the sequence number ${number} is taken`)
      return { snapshots: [...snapshots, update.snapshot], 'last-sequence-number': number }
    }
    case 'set-snapshot-ref': {
      const { action: _, 'ref-name': name, ...ref } = update
      const id = ref['snapshot-id']
      if (!snapshots.some((snapshot) => snapshot['snapshot-id'] === id))
        throw new PermanentError(`there is no snapshot ${id}`)
      const entry = { 'snapshot-id': id, 'timestamp-ms': metadata['last-updated-ms'] }
      return {
        refs: { ...refs, [name]: ref },
        ...(name === 'main' && { 'current-snapshot-id': id, 'snapshot-log': [...log, entry] }),
      }
    }
    case 'remove-snapshots': {
      const ids = new Set(update['snapshot-ids'])
      if (Object.values(refs).some((ref) => ids.has(ref['snapshot-id'])))
        throw new ConflictError('a branch or a tag refers to a snapshot that is to be removed')
      return {
        snapshots: snapshots.filter((snapshot) => !ids.has(snapshot['snapshot-id'])),
        // With a hole in the log, a query for that time would silently read an older snapshot.
        'snapshot-log': log.slice(log.findLastIndex((entry) => ids.has(entry['snapshot-id'])) + 1),
      }
    }
    case 'add-schema': {
      const id = schemas.at(-1)!['schema-id'] + 1
      assert(!schemas.some((each) => each['schema-id'] === id), 'two schemas of a table would have the same ID')
      return {
        schemas: [...schemas, { ...update.schema, 'schema-id': id }],
        'last-column-id': Math.max(metadata['last-column-id'], update['last-column-id']),
      }
    }
    case 'set-current-schema': {
      const id = update['schema-id']
      const schema = schemas.findLast((each) => id === -1 || each['schema-id'] === id)
      if (schema === undefined) throw new PermanentError(`there is no schema ${id}`)
      return { 'current-schema-id': schema['schema-id'] }
    }
    case 'set-properties':
      return { properties: { ...metadata.properties, ...update.updates } }
  }
}

function findHighestId(type: IcebergType): number {
  if (typeof type === 'string') return 0
  if (type.type === 'list') return Math.max(type['element-id'], findHighestId(type.element))
  if (type.type === 'map')
    return Math.max(type['key-id'], type['value-id'], findHighestId(type.key), findHighestId(type.value))
  return type.fields.reduce((highest, field) => Math.max(highest, field.id, findHighestId(field.type)), 0)
}
