/** The type promotions allowed in schema resolution. All rules in this file follow Apache Avro for Java. */
import { type AvroType, type Field, fullName, isNamed, type RecordType, type UnionType } from '../type.ts'
import { branchName } from './value-form.ts'

const promotions: Readonly<Partial<Record<AvroType['kind'], readonly string[]>>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
}

/** Returns whether one non-union type can be read as another, ignoring fields, items and namespaces. */
export function canResolve(writer: AvroType, reader: AvroType): boolean {
  if (writer.kind !== reader.kind) return promotions[writer.kind]?.includes(reader.kind) ?? false
  if (!isNamed(writer) || !isNamed(reader)) return true
  if (writer.kind === 'fixed' && reader.kind === 'fixed' && writer.size !== reader.size) return false
  return writer.name === reader.name || aliasNames(reader.aliases).includes(fullName(writer))
}

/** The alias `.X` stands for `X` without a namespace. */
function aliasNames(aliases: readonly string[]): string[] {
  return aliases.map((alias) => alias.replace(/^\./, ''))
}

/**
 * Returns a function that finds the branch of the reader's union for one of the writer's types. It matches by alias
 * first, then by type or full name. Failing that, it takes the first branch to which the type can be promoted or that
 * has the same short name. `written` lists all the types that the writer has at this position.
 */
export function branchMatcher(
  reader: UnionType,
  written: readonly AvroType[],
): (writer: AvroType) => AvroType | undefined {
  const writtenNames = new Set(written.map(branchName))
  const byName = new Map(reader.branches.map((branch) => [branchName(branch), branch]))
  const byAlias = new Map<string, AvroType>()
  for (const branch of reader.branches) {
    // Ignore the aliases of a reader's union branch if the writer's schema already uses the branch's current name. The
    // writer's schema then dates from after the rename, so any type in it with the old name is a different type.
    if (!isNamed(branch) || writtenNames.has(fullName(branch))) continue
    for (const alias of aliasNames(branch.aliases)) byAlias.set(alias, branch)
  }
  return (writer) => {
    const name = branchName(writer)
    const exact = [isNamed(writer) ? byAlias.get(name) : undefined, byName.get(name)].find(
      (branch) => branch?.kind === writer.kind && canResolve(writer, branch),
    )
    if (exact !== undefined) return exact
    const candidates = reader.branches.filter((branch) => canResolve(writer, branch))
    // If several record branches have the writer's short name, Java takes the last one whose fields can be read from
    // the writer's.
    const fitting = candidates.length > 1 ? candidates.findLast((branch) => fieldsFit(writer, branch)) : undefined
    return fitting ?? candidates[0]
  }
}

/** Whether both are records, and each of the reader's fields has a source or a default. It looks one level deep. */
function fieldsFit(writer: AvroType, reader: AvroType): boolean {
  if (writer.kind !== 'record' || reader.kind !== 'record') return false
  const sources = matchFields(writer, reader)
  return reader.fields.every((field) => {
    const type = sources.get(field)?.[0]?.type
    if (type === undefined) return field.defaultValue !== undefined
    return type.kind === 'union' || field.type.kind === 'union' || canResolve(type, field.type)
  })
}

/**
 * Maps each field of the reader's schema to the writer's fields that match it. Fields without a match are omitted, and
 * more than one match is ambiguous. A writer's field matches the reader's field that lists its name as an alias, or
 * else the reader's field of the same name.
 */
export function matchFields(writer: RecordType, reader: RecordType): Map<Field, Field[]> {
  const written = new Map(writer.fields.map((field) => [field.name, field]))
  const targets = new Map(reader.fields.map((field) => [field.name, field]))
  for (const field of reader.fields) {
    // Ignore an alias of the reader's field if the writer's field of the same name has that alias too. The writer's
    // schema then dates from after the rename, and may use the old name for a new field.
    const applied = new Set(written.get(field.name)?.aliases)
    for (const alias of field.aliases) if (!applied.has(alias)) targets.set(alias, field)
  }
  const sources = new Map<Field, Field[]>()
  for (const source of writer.fields) {
    const target = targets.get(source.name)
    if (target !== undefined) sources.set(target, [...(sources.get(target) ?? []), source])
  }
  return sources
}

/** Rounds a long to a float in one step, as Java does. Rounding to a double first could land on a tie. */
export function longToFloat(value: number | bigint): number {
  if (typeof value === 'number') return Math.fround(value)
  const magnitude = value < 0n ? -value : value
  const sticky = (magnitude & 0xfffn) === 0n ? magnitude : (magnitude & ~0xfffn) | 0x800n
  return Math.fround(Number(value < 0n ? -sticky : sticky))
}
