/**
 * Confluent's comparison pairs the branches of combined schemas one by one, and reports a changed type if that fails.
 * This looks again at such a pair by what its schemas mean, which finds the real cause or shows that there is none.
 */
import { JsonNumber } from '@ottla/java-compat/json'
import { parseJson } from '../json.ts'
import { matchBranches } from './branch-matching.ts'
import { type Claim, difference, type Oracle } from './claim.ts'
import { compareNumbers, isMultiple } from './decimal.ts'
import { type Branch, type CombinedNode, type EnumNode, type ResolvedNode, resolved, type SchemaNode } from './node.ts'

const TYPES = ['null', 'boolean', 'string', 'number', 'array', 'object']
const ONE = new JsonNumber('1')
/** Schemas can combine each other in a cycle. */
const DEPTH_MAX = 4

/** Returns claims that hold if the reader accepts all data of the writer, or undefined if it knows no better ones. */
export function causesOf(writer: ResolvedNode, reader: ResolvedNode, oracle: Oracle): readonly Claim[] | undefined {
  if (reader.kind === 'combined' && reader.criterion === 'allOf')
    return reader.branches.map(({ node, path }) => ({ writer, reader: node, path }))
  if (writer.kind === 'combined' && writer.criterion !== 'allOf') {
    // A oneOf rejects a value that fits two branches, which an anyOf may have.
    if (reader.kind === 'combined' && reader.criterion === 'oneOf' && writer.criterion === 'anyOf' && overlaps(reader))
      return undefined
    const partners = reader.kind === 'combined' ? matchBranches(writer.branches, reader.branches, oracle) : []
    const taken = new Set(partners)
    const free = reader.kind === 'combined' ? reader.branches.filter((_, index) => !taken.has(index)) : []
    return writer.branches.flatMap(({ node, path }, index) => {
      if (partners[index] !== undefined) return []
      const similar = similarTo(resolved(node), free)
      const closest = onlyOf(similar) ?? similar.find((branch) => branch.path === path)
      return [{ writer: node, reader: closest && !oracle.accepts(node, reader) ? closest.node : reader, path }]
    })
  }
  if (writer.kind === 'enum' && reader.kind !== 'enum') return listedClaims(writer, reader, oracle)
  if (writer.kind === 'combined') {
    const parts = writer.branches.map(({ node }) => resolved(node))
    const part =
      parts.filter((one) => oracle.accepts(one, reader))[0] ??
      parts.find(({ kind }) => kind === 'enum') ??
      onlyOf(parts.filter(({ kind }) => kind === reader.kind))
    if (part !== undefined) return [{ writer: part, reader, path: '' }]
  }
  if (writer.kind === reader.kind && writer.kind !== 'combined') return undefined
  if (reader.kind === 'not') return [difference('NOT_TYPE_EXTENDED', '/not')]
  if (reader.kind === 'conditional') return [difference('SCHEMA_ADDED', '/if')]
  if (reader.kind === 'enum') {
    const values = { null: ['null'], boolean: ['true', 'false'] }[writer.kind as string]
    return values?.every((value) => reader.values.has(value))
      ? []
      : [difference('ENUM_ARRAY_CHANGED', `/${reader.keyword}`)]
  }
  if (reader.kind !== 'combined' || writer.kind === 'any') return undefined
  const [before, now] = [typesOf(writer), typesOf(reader)]
  if (!before.some((type) => now.includes(type)))
    return [difference('TYPE_CHANGED', '', `${before.join(' or ')}, now ${now.join(' or ')}`)]
  const closest = onlyOf(similarTo(writer, reader.branches))
  return closest && [{ writer, reader: closest.node, path: '' }]
}

/** Returns the branches that may accept some of a writer's data. */
function similarTo(writer: ResolvedNode, branches: readonly Branch[]): Branch[] {
  const types = typesOf(writer)
  const similar = branches.filter(({ node }) => typesOf(node).some((type) => types.includes(type)))
  return similar.length > 1 ? similar.filter(({ node }) => !haveOtherConstants(writer, resolved(node))) : similar
}

function listedClaims({ values, keyword }: EnumNode, reader: ResolvedNode, oracle: Oracle): Claim[] | undefined {
  const verdicts = [...values].map((text) => ({ text, isValid: acceptsValue(reader, text, oracle, 0) }))
  const rejected = verdicts.find(({ isValid }) => isValid === false)
  if (rejected !== undefined) return [difference('ENUM_ARRAY_NARROWED', `/${keyword}`, rejected.text.slice(0, 100))]
  return verdicts.every(({ isValid }) => isValid) ? [] : undefined
}

/** Returns undefined for a value or a schema that is too complex. */
function acceptsValue(schema: SchemaNode, text: string, oracle: Oracle, depth: number): boolean | undefined {
  const node = resolved(schema)
  oracle.spend(1)
  if (node.kind === 'enum') return node.values.has(text)
  if (node.kind === 'combined') {
    if (depth >= DEPTH_MAX) return undefined
    const verdicts = node.branches.map((branch) => acceptsValue(branch.node, text, oracle, depth + 1))
    if (verdicts.includes(undefined)) return undefined
    const count = verdicts.filter(Boolean).length
    return { allOf: count === verdicts.length, anyOf: count > 0, oneOf: count === 1 }[node.criterion]
  }
  if (!typesOf(node).includes(typeOfText(text))) return false
  const value = parseJson(text)
  if (node.kind === 'string') {
    const length = new JsonNumber(String([...(value as string)].length))
    const matches = node.pattern === undefined || oracle.matches(node.pattern, value as string)
    return matches && isOrdered(node.minLength, length, 0) && isOrdered(length, node.maxLength, 0)
  }
  if (node.kind !== 'number') return ['any', 'null', 'boolean'].includes(node.kind) || undefined
  const number = value as JsonNumber
  return (
    [node.multipleOf, node.isInteger ? ONE : undefined].every((unit) => !unit || isMultiple(number, unit)) &&
    isOrdered(node.minimum, number, 0) &&
    isOrdered(number, node.maximum, 0) &&
    isOrdered(node.exclusiveMinimum, number, -1) &&
    isOrdered(number, node.exclusiveMaximum, -1)
  )
}

function isOrdered(low: JsonNumber | undefined, high: JsonNumber | undefined, orderMax: 0 | -1): boolean {
  return low === undefined || high === undefined || Math.sign(compareNumbers(low, high)) <= orderMax
}

/** Returns whether two objects have a property, such as a type tag, whose listed values have nothing in common. */
function haveOtherConstants(one: ResolvedNode, other: ResolvedNode): boolean {
  if (one.kind !== 'object' || other.kind !== 'object') return false
  return [...one.properties].some(([name, property]) => {
    const [before, now] = [property, other.properties.get(name)].map((node) => node && listOf(resolved(node)))
    return before && now && ![...before.values].some((value) => now.values.has(value))
  })
}

function listOf(node: ResolvedNode): EnumNode | undefined {
  const parts = node.kind === 'combined' && node.criterion === 'allOf' ? node.branches.map((one) => one.node) : [node]
  return parts.find((part) => part.kind === 'enum')
}

function overlaps({ branches }: CombinedNode): boolean {
  const types = branches.flatMap(({ node }) => typesOf(node))
  return new Set(types).size < types.length
}

const knownTypes = new WeakMap<ResolvedNode, readonly string[]>()

/** Returns the JSON types that the values of a schema may have. */
function typesOf(schema: SchemaNode, depth = 0): readonly string[] {
  const node = resolved(schema)
  if (node.kind === 'never') return []
  if (TYPES.includes(node.kind)) return [node.kind]
  if (node.kind === 'enum') return [...new Set([...node.values].map(typeOfText))]
  if (node.kind !== 'combined' || depth >= DEPTH_MAX) return TYPES
  let types = knownTypes.get(node)
  if (types === undefined) {
    const all = node.branches.map((branch) => typesOf(branch.node, depth + 1))
    types = TYPES.filter((type) => all[node.criterion === 'allOf' ? 'every' : 'some']((one) => one.includes(type)))
    knownTypes.set(node, types)
  }
  return types
}

function typeOfText(text: string): string {
  return { n: 'null', t: 'boolean', f: 'boolean', '"': 'string', '[': 'array', '{': 'object' }[text[0]!] ?? 'number'
}

function onlyOf<T>(list: readonly T[]): T | undefined {
  return list.length === 1 ? list[0] : undefined
}
