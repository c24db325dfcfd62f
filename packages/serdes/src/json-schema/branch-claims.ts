import { matchBranches } from './branch-matching.ts'
import { type Claim, difference, type Oracle } from './claim.ts'
import { type CombinedNode, type ResolvedNode, resolved } from './node.ts'

/** Compares two schemas of which at least one is a product (`allOf`) or a sum (`anyOf`, `oneOf`, a list of types). */
export function branchClaims(writer: ResolvedNode, reader: ResolvedNode, oracle: Oracle): readonly Claim[] {
  if (writer.kind !== 'combined') return intoBranches(writer, reader as CombinedNode, oracle)
  if (reader.kind !== 'combined') return outOfBranches(writer, reader, oracle)
  const { claims, isCompatible } = betweenBranches(writer, reader, oracle)
  // If the branches do not match one by one, the writer's whole schema may have become one alternative of the reader's,
  // as when an enum of strings is made nullable.
  return (isCompatible || reader.criterion === 'allOf' ? undefined : asAlternative(writer, reader, oracle)) ?? claims
}

function intoBranches(writer: ResolvedNode, reader: CombinedNode, oracle: Oracle): readonly Claim[] {
  const obligations = reader.branches.map(({ node }) => ({ writer, reader: node, path: '' }))
  if (obligations.length === 1) return obligations
  if (reader.criterion !== 'allOf') return asAlternative(writer, reader, oracle) ?? [difference('TYPE_CHANGED')]
  return obligations.every((one) => oracle.accepts(writer, one.reader)) ? obligations : [difference('TYPE_CHANGED')]
}

function asAlternative(writer: ResolvedNode, { branches }: CombinedNode, { accepts }: Oracle): Claim[] | undefined {
  // Call `accepts` for every branch instead of stopping at the first match, because its results are provisional.
  // Otherwise this pair of schemas would be compared again each time a matching branch turned out to be incompatible.
  const [found] = branches.filter(({ node }) => mayContain(resolved(node), writer) && accepts(writer, node))
  return found && [{ writer, reader: found.node, path: '' }, difference('SUM_TYPE_EXTENDED')]
}

/**
 * Whether a branch of the reader's schema is worth comparing with the writer's schema. A writer's `anyOf` or `oneOf` is
 * compared only with a branch that is one too, because comparing all pairs of branches would be quadratic.
 */
function mayContain(reader: ResolvedNode, writer: ResolvedNode): boolean {
  const isSum = (node: ResolvedNode) => node.kind === 'combined' && node.criterion !== 'allOf'
  return !isSum(writer) || isSum(reader)
}

function outOfBranches(writer: CombinedNode, reader: ResolvedNode, { accepts }: Oracle): readonly Claim[] {
  const obligations = writer.branches.map(({ node, path }) => ({ writer: node, reader, path }))
  if (obligations.length === 1) return obligations
  const met = obligations.filter((one) => accepts(one.writer, reader))
  if (met.length === 0) return [difference('TYPE_CHANGED')]
  if (writer.criterion === 'allOf') return [met[0]!, difference('PRODUCT_TYPE_NARROWED')]
  return met.length === obligations.length ? obligations : [difference('SUM_TYPE_NARROWED')]
}

function betweenBranches(writer: CombinedNode, reader: CombinedNode, oracle: Oracle) {
  const [before, now] = [writer.branches.length, reader.branches.length]
  const claims: Claim[] = []
  if (writer.criterion !== reader.criterion) {
    const change = `${writer.criterion}, now ${reader.criterion}`
    if (!isLooser(writer, reader))
      return { claims: [difference('COMBINED_TYPE_CHANGED', '', change)], isCompatible: false }
    claims.push(difference('COMBINED_TYPE_EXTENDED', '', change))
  }
  if (now > before)
    claims.push(difference(reader.criterion === 'allOf' ? 'PRODUCT_TYPE_EXTENDED' : 'SUM_TYPE_EXTENDED'))
  if (now < before)
    claims.push(difference(writer.criterion === 'allOf' ? 'PRODUCT_TYPE_NARROWED' : 'SUM_TYPE_NARROWED'))
  const partners = matchBranches(writer.branches, reader.branches, oracle)
  const obligations = writer.branches.flatMap(({ node, path }, index) => {
    const partner = reader.branches[partners[index] ?? -1]
    return partner === undefined ? [] : [{ writer: node, reader: partner.node, path }]
  })
  if (obligations.length < Math.min(before, now)) {
    const lost = writer.branches.find((_branch, index) => partners[index] === undefined)!
    claims.push(difference('COMBINED_TYPE_SUBSCHEMAS_CHANGED', '', lost.path.slice(1) || undefined))
    return { claims, isCompatible: false }
  }
  const isCountCompatible = now > before ? reader.criterion !== 'allOf' : now === before || writer.criterion === 'allOf'
  return { claims: [...claims, ...obligations], isCompatible: isCountCompatible }
}

/**
 * Whether data that satisfied the writer's combining keyword (`allOf`, `anyOf` or `oneOf`) also satisfies the reader's,
 * provided that the branches match.
 */
function isLooser(writer: CombinedNode, reader: CombinedNode): boolean {
  const [wasSingle, isSingle] = [writer.branches.length === 1, reader.branches.length === 1]
  if (reader.criterion === 'allOf') return wasSingle && isSingle
  return reader.criterion === 'anyOf' || wasSingle || (writer.criterion === 'allOf' && isSingle)
}
