import {
  FeatureError,
  featuresOf,
  METADATA_VERSION,
  neededRelease,
  newestRelease,
  releaseByLevel,
  releaseByName,
} from '@ottla/broker/format'
import { type OutputFormat, printOutcome } from '../output/format.ts'

type Printing = { readonly output: OutputFormat }

/** Runs `version-mapping` for `ottla storage` and `ottla features`, which prints a release's default feature levels. */
export async function printVersionMapping({
  releaseVersion,
  output,
}: Printing & { readonly releaseVersion?: string }): Promise<void> {
  const release = releaseVersion === undefined ? newestRelease : releaseByName(releaseVersion)
  const others = [...featuresOf(release)]
  const first = `${METADATA_VERSION}=${release.level} (${releaseVersion ?? release.name})`
  const levels = Object.fromEntries([[METADATA_VERSION, release.level], ...others])
  printOutcome([first, ...others.map((entry) => entry.join('='))].join('\n'), { release: release.name, levels }, output)
}

/** Runs `feature-dependencies` for `ottla storage` and `ottla features`. */
export async function printFeatureDependencies({
  feature,
  output,
}: Printing & { readonly feature: readonly string[] }): Promise<void> {
  const all = feature.map(dependenciesOf)
  printOutcome(
    all.map(({ text }) => text).join('\n'),
    all.map(({ row }) => row),
    output,
  )
}

function dependenciesOf(feature: string) {
  const match = /^([^=]+)=(\d{1,5})$/.exec(feature)
  if (match === null) {
    const expected = "Expected format: 'feature=version' (e.g. 'group.version=1')"
    throw new FeatureError(`Invalid feature format: ${feature}. ${expected}`)
  }
  const [name, level] = [match[1]!, Number(match[2])]
  const needed = neededRelease(name, level)
  const shown = name === METADATA_VERSION ? `${feature} (${releaseByLevel(level).name})` : feature
  const row = { feature: name, level, requires: needed === undefined ? {} : { [METADATA_VERSION]: needed.level } }
  if (needed === undefined) return { row, text: `${shown} has no dependencies.` }
  return { row, text: `${shown} requires:\n    ${METADATA_VERSION}=${needed.level} (${needed.name})` }
}
