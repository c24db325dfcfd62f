/** Decides whether a replacement may give columns wider types, as it must to follow a new version of an Avro schema. */
import type { Catalog } from '../catalog/catalog.ts'
import type { PersistentQuery } from '../catalog/command.ts'
import { listSteps, type Step } from '../catalog/query-plan.ts'
import type { Column, Source } from '../catalog/source.ts'
import { type Field, isSameType, type SqlType } from '../types/sql-type.ts'
import { type Catalogs, nameQueries } from './query-names.ts'

/** The steps that neither store a row nor make a key from it. */
const PASSING_STEPS: readonly Step['kind'][] = ['source', 'read', 'stamp', 'filter', 'project', 'flatten']

/** Returns the old columns, with each type that the replacement only widens. */
export function widenColumns(old: Source, next: Source): readonly Column[] {
  if (!allowsWiderTypes(next)) return old.columns
  return old.columns.map((column, index) => {
    const other = next.columns[index]
    return column.role === 'value' && fitsField(column, other) ? { ...column, type: other.type } : column
  })
}

/** Returns a query that writes a stream, or reads it or a stream after it, and cannot continue with wider types. */
export function findTypeDependent(name: string, catalog: Catalog): PersistentQuery | undefined {
  const names = new Set([name])
  for (const one of names) {
    for (const query of [...catalog.writersOf(one), ...catalog.readersOf(one)]) {
      const { step, target } = query.plan
      const onlyPasses = listSteps(step).every(({ kind }) => PASSING_STEPS.includes(kind))
      if (query.isInsert || !onlyPasses || !allowsWiderTypes(target)) return query
      names.add(query.sink)
    }
  }
  return undefined
}

/** Returns warnings for an accepted replacement. A query that copies all fields needs none: its own columns change. */
export function warnOfEarlierTypes(old: Source, next: Source, catalogs: Catalogs): string[] {
  if (old.columns.every(({ type }, index) => isSameType(type, next.columns[index]!.type))) return []
  return catalogs.catalog
    .readersOf(old.name)
    .filter(({ plan }) => !listSteps(plan.step).some((step) => step.kind === 'source' && step.copiesAll))
    .map(
      (query) =>
        `${nameQueries([query], catalogs)} reads the earlier types until its statement runs again with CREATE OR REPLACE`,
    )
}

/** An Avro record is read with the schema that it was written with, so it keeps its meaning. A table has stored rows. */
function allowsWiderTypes({ type, valueFormat }: Source): boolean {
  return type === 'STREAM' && valueFormat.name === 'AVRO' && valueFormat.schemaId === undefined
}

function fitsField(old: Field, next: Field | undefined): next is Field {
  return old.name === next?.name && fitsType(old.type, next.type)
}

function fitsType(old: SqlType, next: SqlType): boolean {
  if (old.kind === 'STRUCT' && next.kind === 'STRUCT')
    return old.fields.every((field, index) => fitsField(field, next.fields[index]))
  if (old.kind === 'ARRAY' && next.kind === 'ARRAY') return fitsType(old.element, next.element)
  if (old.kind === 'MAP' && next.kind === 'MAP') return isSameType(old.key, next.key) && fitsType(old.value, next.value)
  return isSameType(old, next) || (old.kind === 'INTEGER' && next.kind === 'BIGINT')
}
