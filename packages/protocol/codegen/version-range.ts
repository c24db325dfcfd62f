import type { Versions } from '../schema/notation.ts'

/** An inclusive range of versions. `highest` is Infinity for an open range. */
export interface VersionRange {
  readonly lowest: number
  readonly highest: number
}

/** Parses a version range such as `3+` or `0-4`. Returns `undefined` for `none`. */
export function parseVersions(text: Versions): VersionRange | undefined {
  if (text === 'none') return undefined
  const [first, last] = text.split('-')
  if (last !== undefined) return { lowest: Number(first), highest: Number(last) }
  if (text.endsWith('+')) return { lowest: Number(text.slice(0, -1)), highest: Number.POSITIVE_INFINITY }
  return { lowest: Number(text), highest: Number(text) }
}

export function intersect(left: VersionRange, right: VersionRange | undefined): VersionRange | undefined {
  if (right === undefined) return undefined
  const lowest = Math.max(left.lowest, right.lowest)
  const highest = Math.min(left.highest, right.highest)
  return lowest > highest ? undefined : { lowest, highest }
}

/** Returns the smallest range that contains both ranges. */
export function span(left: VersionRange, right: VersionRange): VersionRange {
  return { lowest: Math.min(left.lowest, right.lowest), highest: Math.max(left.highest, right.highest) }
}

export function covers(outer: VersionRange | undefined, inner: VersionRange): boolean {
  return outer !== undefined && outer.lowest <= inner.lowest && outer.highest >= inner.highest
}

/**
 * Returns the expression that tests whether `version` is in `range`, given that it is in `within`. Returns `undefined`
 * if that is always true, and `false` if it never is.
 */
export function conditionOf(range: VersionRange | undefined, within: VersionRange): string | undefined {
  const common = intersect(within, range)
  if (common === undefined) return 'false'
  if (covers(common, within)) return undefined
  if (common.lowest === common.highest) return `version === ${common.lowest}`
  if (common.highest === within.highest) return `version >= ${common.lowest}`
  if (common.lowest === within.lowest) return `version <= ${common.highest}`
  return `version >= ${common.lowest} && version <= ${common.highest}`
}

/** Negates an expression from `conditionOf`. */
export function negationOf(condition: string): string {
  if (condition.includes('&&')) return `!(${condition})`
  if (condition.includes('===')) return condition.replace('===', '!==')
  return condition.includes('>=') ? condition.replace('>=', '<') : condition.replace('<=', '>')
}

/** Formats a range in Kafka's notation, such as `3+`, relative to the versions that exist. */
export function describe(range: VersionRange, within: VersionRange): string {
  if (range.lowest === range.highest) return String(range.lowest)
  return range.highest >= within.highest ? `${range.lowest}+` : `${range.lowest}-${range.highest}`
}
