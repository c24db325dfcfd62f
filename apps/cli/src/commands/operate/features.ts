import { Command } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import type {
  ChangeOptions,
  DependencyOptions,
  DescribeOptions,
  FeatureActions,
  MappingOptions,
} from '../../features/run-features.ts'
import { collectValues, integerAtLeast } from '../../flags/value-parsers.ts'
import { outputOption } from '../../output/format.ts'

const RELEASE = '-r, --release-version <version>'

/** `ottla features`, which has the subcommands, flags and text output of kafka-features. */
export function featuresCommand(): Command {
  const features = new Command('features').description('Show and change the feature levels of a cluster.')
  const add = (name: string, description: string) => features.command(name).description(description)
  const change = (name: string, description: string) =>
    accessOptions(add(name, description)).option('--dry-run', 'validate the change without applying it')

  accessOptions(add('describe', 'Show the supported and finalized level of each feature.'))
    .option('--node-id <id>', 'query this broker; defaults to any broker', integerAtLeast('--node-id'))
    .addOption(outputOption())
    .action((options: DescribeOptions) => run(({ describe }) => describe(options)))

  change('upgrade', 'Upgrade feature levels.')
    .option('-f, --feature <name=level>', 'a feature and its new level; can be repeated', collectValues)
    .option(RELEASE, 'set every feature that the cluster supports to its level in this release')
    .option('--metadata <version>', 'deprecated: set only metadata.version to this release')
    .addOption(outputOption())
    .action((options: ChangeOptions) => run(({ upgrade }) => upgrade(options)))

  change('downgrade', 'Downgrade feature levels.')
    .option('-f, --feature <name=level>', 'a feature and its new level; can be repeated', collectValues)
    .option(RELEASE, 'set every feature that the cluster supports to its level in this release')
    .option('--metadata <version>', 'deprecated: set only metadata.version to this release')
    .option('--unsafe', 'proceed even if metadata would be lost')
    .addOption(outputOption())
    .action((options: ChangeOptions) => run(({ downgrade }) => downgrade(options)))

  change('disable', 'Set features to level 0.')
    .option('-f, --feature <name>', 'a feature to disable; can be repeated', collectValues)
    .option('--unsafe', 'proceed even if metadata would be lost')
    .addOption(outputOption())
    .action((options: ChangeOptions) => run(({ disable }) => disable(options)))

  add('version-mapping', 'List the default feature levels of a release.')
    .option(RELEASE, 'the release; defaults to 4.4')
    .addOption(outputOption())
    .action((options: MappingOptions) => run(({ versionMapping }) => versionMapping(options)))

  add('feature-dependencies', 'Show the dependencies of feature levels.')
    .requiredOption('-f, --feature <name=level>', 'a feature and a level; can be repeated', collectValues)
    .addOption(outputOption())
    .action((options: DependencyOptions) => run(({ dependencies }) => dependencies(options)))
  return features
}

/** Imports the implementation lazily: it needs the broker's table of releases, which is slow to load. */
async function run(action: (actions: FeatureActions) => Promise<void>): Promise<void> {
  const { runFeatures } = await import('../../features/run-features.ts')
  await runFeatures(action)
}
