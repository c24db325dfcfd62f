import { Command } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import type { CheckOptions } from '../migrate/run-check.ts'
import { outputOption } from '../output/format.ts'

/** `ottla migrate check`: whether a broker of Ottla can take the place of one of Kafka. */
export function migrateCommand(): Command {
  const migrate = new Command('migrate').description('Move a running cluster of Apache Kafka to Ottla.')
  accessOptions(migrate.command('check'))
    .description(
      'Say whether the next broker can be moved: what the cluster uses that Ottla does not serve, and which replicas are not in sync. Exit code 1 where there is anything.',
    )
    .addOption(outputOption())
    .action(async (options: CheckOptions) => {
      const { check } = await import('../migrate/run-check.ts')
      await check(options)
    })
  return migrate
}
