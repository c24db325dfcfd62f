import type { JsonNumber } from '@ottla/java-compat/json'
import { branchClaims } from './branch-claims.ts'
import { type Claim, difference, type Oracle } from './claim.ts'
import { compareNumbers, isMultiple } from './decimal.ts'
import type { DifferenceKind } from './difference.ts'
import { escaped } from './documents.ts'
import { itemClaims, propertyClaims, sortedUnion } from './member-claims.ts'
import type { Notes, ResolvedNode, SchemaNode } from './node.ts'
import { valueText } from './value-text.ts'

type Kind = ResolvedNode['kind']
type NodeOf<K extends Kind> = Extract<ResolvedNode, { kind: K }>
type Rule<Node> = (writer: Node, reader: Node, oracle: Oracle) => readonly Claim[]

/**
 * Compares two schemas at their top level. Their subschemas are returned as pairs that remain to be compared
 * (obligations).
 */
export function claimsAbout(writer: ResolvedNode, reader: ResolvedNode, oracle: Oracle): readonly Claim[] {
  if (writer.kind === 'never') return []
  if (reader.kind === 'any') return noteClaims(writer.notes, reader.notes)
  const notes = writer.kind === reader.kind ? noteClaims(writer.notes, reader.notes) : []
  if (writer.kind === 'combined' || reader.kind === 'combined')
    return [...notes, ...branchClaims(writer, reader, oracle)]
  if (writer.kind === 'any') return [difference('SCHEMA_ADDED')]
  if (writer.kind !== reader.kind) return [difference('TYPE_CHANGED', '', `${nameOf(writer)}, now ${nameOf(reader)}`)]
  const ofKind = (rules[writer.kind] ?? []) as readonly Rule<ResolvedNode>[]
  return [...notes, ...ofKind.flatMap((rule) => rule(writer, reader, oracle))]
}

/**
 * The comparison rules for each kind of schema, such as string or number. They apply when the writer's and the reader's
 * schemas are of the same kind.
 */
const rules: { readonly [K in Kind]?: readonly Rule<NodeOf<K>>[] } = {
  string: [
    bound('maxLength', 'MAX_LENGTH'),
    bound('minLength', 'MIN_LENGTH'),
    optional('pattern', 'PATTERN', (before: string, now) => (before === now ? undefined : 'CHANGED')),
  ],
  number: [
    ({ isInteger }, reader) =>
      isInteger === reader.isInteger ? [] : [difference(isInteger ? 'TYPE_EXTENDED' : 'TYPE_NARROWED')],
    bound('maximum', 'MAXIMUM'),
    bound('minimum', 'MINIMUM'),
    bound('exclusiveMaximum', 'EXCLUSIVE_MAXIMUM'),
    bound('exclusiveMinimum', 'EXCLUSIVE_MINIMUM'),
    optional('multipleOf', 'MULTIPLE_OF', (before: JsonNumber, now) => {
      if (isMultiple(before, now)) return isMultiple(now, before) ? undefined : 'REDUCED'
      return isMultiple(now, before) ? 'EXPANDED' : 'CHANGED'
    }),
  ],
  enum: [({ values }, reader) => setClaims(values, reader.values, 'ENUM_ARRAY', `/${reader.keyword}`)],
  object: [
    propertyClaims,
    bound('maxProperties', 'MAX_PROPERTIES'),
    bound('minProperties', 'MIN_PROPERTIES'),
    dependencies('dependentRequired', 'DEPENDENCY_ARRAY', (before: readonly string[], now, path) =>
      setClaims(new Set(before), new Set(now), 'DEPENDENCY_ARRAY', path),
    ),
    dependencies('dependentSchemas', 'DEPENDENCY_SCHEMA', (writer: SchemaNode, reader, path) => [
      { writer, reader, path },
    ]),
    ({ propertyNames: writer }, { propertyNames: reader }) => {
      const path = '/propertyNames'
      if (writer !== undefined && reader !== undefined) return [{ writer, reader, path }]
      return writer === reader ? [] : [difference(writer === undefined ? 'SCHEMA_ADDED' : 'SCHEMA_REMOVED', path)]
    },
  ],
  array: [
    itemClaims,
    bound('maxItems', 'MAX_ITEMS'),
    bound('minItems', 'MIN_ITEMS'),
    bound('maxContains', 'MAX_CONTAINS'),
    bound('minContains', 'MIN_CONTAINS'),
    // An added or removed `contains` shows as a change of `minContains`.
    ({ contains: writer }, { contains: reader }) => (writer && reader ? [{ writer, reader, path: '/contains' }] : []),
    ({ isUnique }, reader) =>
      isUnique === reader.isUnique
        ? []
        : [difference(`UNIQUE_ITEMS_${isUnique ? 'REMOVED' : 'ADDED'}`, '/uniqueItems')],
  ],
  not: [
    // For `not`, reader and writer swap roles: the writer's schema must exclude everything that the reader's excludes.
    ({ rejected: before }, { rejected: now }, { accepts }) => {
      if (!accepts(now, before)) return [difference('NOT_TYPE_EXTENDED', '/not')]
      return accepts(before, now) ? [] : [difference('NOT_TYPE_NARROWED', '/not')]
    },
  ],
  conditional: [
    (writer, reader) => {
      if (writer.condition !== reader.condition) return [difference('COMBINED_TYPE_SUBSCHEMAS_CHANGED', '/if')]
      return (['then', 'else'] as const).map((key) => ({ writer: writer[key], reader: reader[key], path: `/${key}` }))
    },
  ],
}

function noteClaims(before: Notes, now: Notes): Claim[] {
  const defaultOf = ({ defaultValue }: Notes) => (defaultValue === undefined ? undefined : valueText(defaultValue))
  const changes = [
    before.id !== now.id && 'ID_CHANGED',
    before.title !== now.title && 'TITLE_CHANGED',
    before.description !== now.description && 'DESCRIPTION_CHANGED',
    defaultOf(before) !== defaultOf(now) && 'DEFAULT_CHANGED',
  ] as const
  return changes.flatMap((kind) => (kind ? [difference(kind)] : []))
}

/**
 * Creates a comparison rule for a keyword that may be absent. If both schemas have the keyword, `changeOf` returns the
 * suffix that is appended to `prefix` to name the kind of difference.
 */
function optional<Keyword extends string, Value extends string | JsonNumber>(
  keyword: Keyword,
  prefix: string,
  changeOf: (before: Value, now: Value) => string | undefined,
): Rule<{ readonly [K in Keyword]: Value | undefined }> {
  const show = (value: Value | undefined) => (typeof value === 'object' ? value.text : (value ?? 'none'))
  return ({ [keyword]: before }, { [keyword]: now }) => {
    if (before === now) return []
    // A count is never negative.
    if (before === undefined && /^min[A-Z]/.test(keyword) && show(now) === '0') return []
    const change = before === undefined ? 'ADDED' : now === undefined ? 'REMOVED' : changeOf(before, now)
    if (change === undefined) return []
    return [difference(`${prefix}_${change}` as DifferenceKind, `/${keyword}`, `${show(before)}, now ${show(now)}`)]
  }
}

function bound<Keyword extends string>(keyword: Keyword, prefix: string) {
  return optional(keyword, prefix, (before: JsonNumber, now) => {
    const order = compareNumbers(before, now)
    return order === 0 ? undefined : order < 0 ? 'INCREASED' : 'DECREASED'
  })
}

function dependencies<Keyword extends string, Value>(
  keyword: Keyword,
  prefix: 'DEPENDENCY_ARRAY' | 'DEPENDENCY_SCHEMA',
  compare: (before: Value, now: Value, path: string) => readonly Claim[],
): Rule<{ readonly [K in Keyword]: ReadonlyMap<string, Value> }> {
  return ({ [keyword]: writer }, { [keyword]: reader }) =>
    sortedUnion(writer, reader).flatMap((name) => {
      const [before, now, path] = [writer.get(name), reader.get(name), `/dependencies/${escaped(name)}`]
      if (before !== undefined && now !== undefined) return compare(before, now, path)
      return [difference(`${prefix}_${before === undefined ? 'ADDED' : 'REMOVED'}`, path, name)]
    })
}

function setClaims(
  before: ReadonlySet<string>,
  now: ReadonlySet<string>,
  prefix: 'ENUM_ARRAY' | 'DEPENDENCY_ARRAY',
  path: string,
): Claim[] {
  const shared = [...before].filter((value) => now.has(value)).length
  if (shared === before.size) return shared === now.size ? [] : [difference(`${prefix}_EXTENDED`, path)]
  return [difference(`${prefix}_${shared === now.size ? 'NARROWED' : 'CHANGED'}`, path)]
}

function nameOf(node: ResolvedNode): string {
  if (node.kind === 'never') return 'false'
  return node.kind === 'number' && node.isInteger ? 'integer' : node.kind
}
