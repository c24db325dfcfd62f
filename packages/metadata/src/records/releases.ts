import {
  ELR_VERSION,
  GROUP_VERSION,
  KRAFT_VERSION,
  METADATA_VERSION,
  SHARE_VERSION,
  STREAMS_VERSION,
  supportedFeatures,
  TRANSACTION_VERSION,
} from './features.ts'

/**
 * A level of `metadata.version`. This file lists the levels from Kafka 3.3 to 4.4, each with its default levels of the
 * other features. `features.ts` says which levels Ottla supports.
 */
export interface Release {
  /**
   * The name, such as `3.9-IV0`: the Kafka release and the number of the metadata version within it, counted from 0.
   */
  readonly name: string
  /** The level of `metadata.version`. */
  readonly level: number
}

const releaseNames = [
  '3.3-IV3',
  '3.4-IV0',
  '3.5-IV0',
  '3.5-IV1',
  '3.5-IV2',
  '3.6-IV0',
  '3.6-IV1',
  '3.6-IV2',
  '3.7-IV0',
  '3.7-IV1',
  '3.7-IV2',
  '3.7-IV3',
  '3.7-IV4',
  '3.8-IV0',
  '3.9-IV0',
  '4.0-IV0',
  '4.0-IV1',
  '4.0-IV2',
  '4.0-IV3',
  '4.1-IV0',
  '4.1-IV1',
  '4.2-IV0',
  '4.2-IV1',
  '4.3-IV0',
  '4.4-IV0',
  '4.4-IV1',
  '4.4-IV2',
] as const

const LOWEST_LEVEL = 7

/** The levels that changed the metadata records. All other levels changed only behaviour. */
const metadataChanges: readonly number[] = [8, 11, 13, 14, 15, 17, 23, 30, 32, 33]

/**
 * Whether the metadata records changed between two levels of `metadata.version`, so that a downgrade could lose data.
 */
export function changesMetadataBetween(lower: number, higher: number): boolean {
  return metadataChanges.some((level) => level > lower && level <= higher)
}

export const releases: readonly Release[] = releaseNames.map((name, index) => ({ name, level: LOWEST_LEVEL + index }))

export const newestRelease: Release = releases.at(-1)!

/** @deprecated A new cluster gets `newestRelease`. */
export const defaultRelease: Release = releases.at(-1)!

interface FeatureFacts {
  readonly name: string
  readonly levels: readonly {
    readonly level: number
    /** The lowest `metadata.version` at which this level is the default of a new cluster. */
    readonly from: number
    /** The `metadata.version` that this level requires. */
    readonly needs?: number
  }[]
}

const levelOf = (name: (typeof releaseNames)[number]) => LOWEST_LEVEL + releaseNames.indexOf(name)

/** All features other than `metadata.version`, in the order in which Kafka's tools list them. */
const features: readonly FeatureFacts[] = [
  { name: KRAFT_VERSION, levels: [{ level: 1, from: levelOf('3.9-IV0') }] },
  {
    name: TRANSACTION_VERSION,
    levels: [
      { level: 1, from: levelOf('4.0-IV2') },
      { level: 2, from: levelOf('4.0-IV2') },
    ],
  },
  { name: GROUP_VERSION, levels: [{ level: 1, from: levelOf('4.0-IV0') }] },
  { name: ELR_VERSION, levels: [{ level: 1, from: levelOf('4.1-IV0'), needs: levelOf('4.0-IV1') }] },
  {
    name: SHARE_VERSION,
    levels: [
      { level: 1, from: levelOf('4.2-IV0') },
      { level: 2, from: levelOf('4.4-IV0') },
    ],
  },
  { name: STREAMS_VERSION, levels: [{ level: 1, from: levelOf('4.2-IV1') }] },
]

/** Thrown for an unknown release or an invalid choice of feature levels. */
export class FeatureError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'FeatureError'
  }
}

/** Finds a release by name. `3.9`, `3.9.1` and `3.9-IV0` all name the same release. */
export function releaseByName(text: string): Release {
  const isExact = text.includes('-IV')
  const wanted = isExact ? text : `${text.split('.').slice(0, 2).join('.')}-IV`
  const found = releases.findLast(({ name }) => (isExact ? name === wanted : name.startsWith(wanted)))
  if (found !== undefined) return found
  const known = releases.map(({ name }) => name).join(', ')
  throw new FeatureError(`Unknown metadata.version '${text}'. Supported metadata.version are: ${known}`)
}

export function releaseByLevel(level: number): Release {
  const found = releases.find((release) => release.level === level)
  if (found !== undefined) return found
  const { level: highest } = newestRelease
  throw new FeatureError(
    `No feature:${METADATA_VERSION} with feature level ${level}; there are ${LOWEST_LEVEL} to ${highest}`,
  )
}

/** Returns the default level of every feature at a release, including level 0, but without `metadata.version`. */
export function featuresOf({ level }: Release): ReadonlyMap<string, number> {
  const levels = features.map(({ name, levels: known }) => {
    const highest = known.findLast(({ from }) => from <= level)
    return [name, highest?.level ?? 0] as const
  })
  return new Map(levels)
}

/** Returns the `metadata.version` that a feature level requires, or undefined if it has no requirement. */
export function neededRelease(name: string, level: number): Release | undefined {
  if (name === METADATA_VERSION) {
    releaseByLevel(level)
    return undefined
  }
  const facts = features.find((feature) => feature.name === name)
  if (facts === undefined) throw new FeatureError(`Unknown feature: ${name}`)
  const known = facts.levels.find((candidate) => candidate.level === level)
  if (known === undefined && level !== 0) {
    throw new FeatureError(`Feature level ${level} is not supported for feature ${name}`)
  }
  return known?.needs === undefined ? undefined : releaseByLevel(known.needs)
}

function isServed(name: string): boolean {
  return supportedFeatures.has(name)
}

export interface FeatureRequest {
  /** The value of `--release-version`. The default is the newest release. */
  readonly release: Release | undefined
  /** The levels given with `--feature name=level`. */
  readonly features: ReadonlyMap<string, number>
}

export interface ChosenFeatures {
  readonly release: Release
  /**
   * The levels to record: `metadata.version` first, then the others by name. Omits level 0, and `kraft.version`, which
   * has no feature record.
   */
  readonly levels: ReadonlyMap<string, number>
  /** The requested level of `kraft.version`, if any. */
  readonly kraftVersion: number | undefined
}

/**
 * Chooses the feature levels of a new cluster: the defaults of the release, plus explicit overrides. A feature that
 * Ottla does not support starts at level 0 unless it is requested, because clients would take a higher level to mean
 * that they can use the feature.
 */
export function chooseFeatures({ release: asked, features: wanted }: FeatureRequest): ChosenFeatures {
  const askedLevel = wanted.get(METADATA_VERSION)
  if (asked !== undefined && askedLevel !== undefined) {
    throw new FeatureError('Use --release-version instead of --feature metadata.version=X to avoid ambiguity.')
  }
  const release = asked ?? (askedLevel === undefined ? newestRelease : releaseByLevel(askedLevel))
  const levels = new Map([...featuresOf(release)].map(([name, level]) => [name, isServed(name) ? level : 0]))
  for (const [name, level] of wanted) {
    if (name === METADATA_VERSION) continue
    if (!levels.has(name)) {
      const known = features.map((feature) => feature.name).sort()
      throw new FeatureError(`Unsupported feature: ${name}. Supported features are: ${known.join(', ')}`)
    }
    const needed = neededRelease(name, level)
    if (needed !== undefined && needed.level > release.level) {
      const reason = `it depends on ${METADATA_VERSION} level ${needed.level}`
      throw new FeatureError(`${name} could not be set to ${level} because ${reason}`)
    }
    levels.set(name, level)
  }
  levels.delete(KRAFT_VERSION)
  const chosen = [...levels].filter(([, level]) => level !== 0).sort(([left], [right]) => (left < right ? -1 : 1))
  return {
    release,
    levels: new Map([[METADATA_VERSION, release.level], ...chosen]),
    kraftVersion: wanted.get(KRAFT_VERSION),
  }
}
