import { Command } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import type { CheckOptions } from '../migrate/run-check.ts'
import { outputOption } from '../output/format.ts'

/** `ottla migrate check`, which checks whether an Ottla broker can replace a Kafka broker. */
export function migrateCommand(): Command {
  const migrate = new Command('migrate').description('Migrate a running Apache Kafka cluster to Ottla.')
  accessOptions(migrate.command('check'))
    .description(
      'Check whether the next broker can be migrated. Reports features in use that Ottla does not support and replicas that are out of sync; exits with 1 if there are any.',
    )
    .addOption(outputOption())
    .action(async (options: CheckOptions) => {
      const { check } = await import('../migrate/run-check.ts')
      await check(options)
    })
  return migrate
}
