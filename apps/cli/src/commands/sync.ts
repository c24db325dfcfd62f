import { defaultsNames } from '@ottla/platform/internal/defaults'
import { Command, Option } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { InputError } from '../errors/user-errors.ts'
import { milliseconds, settings } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { confirmOptions } from '../prompts/confirm.ts'

const FROM = ['--from <url>', "reach the source at this address instead of the connector's"] as const

/** `ottla sync`: keeps a copy of a whole database. */
export function syncCommand(): Command {
  const sync = new Command('sync').description('Keep a copy of a whole database, also through its migrations.')
  const add = (name: string, description: string, ...examples: string[]) =>
    accessOptions(sync.command(name))
      .description(description)
      .option('--url <url>', 'the URL of a Connect worker; defaults to the one that ottla connect uses')
      .option('--user <user:password>', 'the login for Connect and the table server')
      .option('--token <token>', 'a bearer token instead')
      .addOption(outputOption())
      .addHelpText(
        'after',
        `\nExamples:${examples.map((example) => `\n  ottla sync ${name} ${example}`.trimEnd()).join('')}`,
      )

  add(
    'create',
    'Check both databases, and start copying every table.',
    'shop --from postgresql://app@db/shop --to mysql://copy@other/shop',
    'shop --from mysql://app@db/shop --to sqlite:shop.db --exclude sessions,tmp_*',
    'shop --from postgresql://app@db/shop --to tables',
  )
    .argument('<name>', 'a name for the sync')
    .addOption(
      new Option(
        '--from <url>',
        'a postgresql://, mysql:// or mariadb:// URL; the password can be in PGPASSWORD or MYSQL_PWD',
      )
        .env('OTTLA_SYNC_FROM')
        .makeOptionMandatory(),
    )
    .addOption(
      new Option('--to <target>', 'such a URL, sqlite:FILE, or tables for Iceberg')
        .env('OTTLA_SYNC_TO')
        .makeOptionMandatory(),
    )
    .addOption(new Option('--include <tables>', 'copy only these tables, such as orders,sales.*').conflicts('exclude'))
    .option('--exclude <tables>', 'copy all tables but these')
    .option(
      '--replace',
      'accept a target that has tables; one with the name of a source table loses its rows and columns',
    )
    .addOption(
      new Option(
        '--defaults <name>',
        "the connectors' table of defaults, instead of the worker's; with safe-v2, the sync uses compact records, which are much faster",
      ).choices(defaultsNames),
    )
    .option('--print', "show the connectors' settings, without their secrets, and create nothing")
    .option('--tables-url <url>', 'the URL of the table server; defaults to the one that ottla tables uses')
    .option(
      '--set-source <name=value>',
      'another setting of the source connector; can be repeated',
      settings('--set-source'),
    )
    .option('--set-sink <name=value>', 'another setting of the sink connector; can be repeated', settings('--set-sink'))
    .action(async (name, options) =>
      (await import('../sync/create-sync.ts')).createSync(name, options).catch(explainFailure),
    )
  add('list', 'List the syncs.', '').action(async (options) =>
    (await import('../sync/sync-status.ts')).listSyncs(options).catch(explainFailure),
  )
  add(
    'status',
    'Show the state of each table, and up to when its copy is complete. Exits with 1 if something has stopped.',
    'shop',
  )
    .argument('<name>', 'the sync')
    .action(async (name, options) =>
      (await import('../sync/sync-status.ts')).showStatus(name, options).catch(explainFailure),
    )
  add('verify', 'Compare every row with its copy. Exits with 1 if rows differ.', 'shop', 'shop orders customers')
    .argument('<name>', 'the sync')
    .argument('[table...]', 'only these tables')
    .option('--wait <duration>', "the longest wait for a table's copy to catch up", milliseconds('--wait', 0), 120_000)
    .option(...FROM)
    .option('--to <url>', "reach the target at this address instead of the connector's")
    .action(async (name, tables, options) =>
      (await import('../sync/verify-sync.ts')).verifySync(name, tables, options).catch(explainFailure),
    )
  add(
    'update',
    'Change a login, without a new copy.',
    'shop --from postgresql://app:NEW_PASSWORD@db/shop',
    'shop --upgrade',
  )
    .argument('<name>', 'the sync')
    .addOption(
      new Option('--from <url>', "the source's URL, with a new user, password or TLS parameters").env(
        'OTTLA_SYNC_FROM',
      ),
    )
    .addOption(new Option('--to <url>', 'the same for the target').env('OTTLA_SYNC_TO'))
    .option('--upgrade', 'give a sync of an earlier release the current settings; upgrade all workers first')
    .action(async (name, options) =>
      (await import('../sync/change-sync.ts')).updateSync(name, options).catch(explainFailure),
    )
  add('repair', 'Read one table again, and merge it into its copy.', 'shop orders')
    .argument('<name>', 'the sync')
    .argument('<table>', 'the table')
    .action(async (name, table, options) =>
      (await import('../sync/change-sync.ts')).repairTable(name, table, options).catch(explainFailure),
    )
  confirmOptions(
    add('delete', "Stop copying, and remove the sync's connectors, topics and slot. The copied tables stay.", 'shop'),
  )
    .argument('<name>', 'the sync')
    .option('--keep-slot', "keep PostgreSQL's replication slot and publication, for example if the server is gone")
    .option(...FROM)
    .action(async (name, options) =>
      (await import('../sync/change-sync.ts')).deleteSync(name, options).catch(explainFailure),
    )
  return sync
}

/** An error of a database or a setting is the user's to fix, so it is printed without a stack. */
async function explainFailure(cause: unknown): Promise<never> {
  const { ConnectError } = await import('@ottla/connect')
  throw cause instanceof ConnectError ? new InputError(cause.message, { cause }) : cause
}
