import { Command, Option } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { acknowledgeGaps, listGaps } from '../../gaps/manage-gaps.ts'
import { outputOption } from '../../output/format.ts'

/** `ottla gaps`: the gaps of connectors, tables, queries and links. */
export function gapsCommand(): Command {
  const gaps = new Command('gaps').description(
    'List and acknowledge the gaps of connectors, tables, queries and links.',
  )
  const add = (command: Command, description: string, example: string) =>
    accessOptions(command)
      .description(description)
      .addOption(
        new Option('--service <service>', 'ask only this service').choices(['connect', 'tables', 'sql', 'links']),
      )
      .option('--url <url>', 'the URL of that service; defaults to the one that its own commands use')
      .option('--user <user:password>', 'the login for Connect, the table server and the SQL server')
      .option('--token <token>', 'a bearer token instead')
      .option('--of <name>', 'only the gaps of this connector, table, query or link')
      .addOption(outputOption())
      .addHelpText('after', `\nExamples:\n  ottla gaps ${example}`)
  add(
    gaps.command('list', { isDefault: true }),
    'List the gaps that nobody has acknowledged, with their causes and remedies.',
    'list --service connect --url http://connect:8083',
  ).action(listGaps)
  add(
    gaps.command('acknowledge'),
    'Accept gaps. A task or query that has stopped at them goes on.',
    'acknowledge 3fa85f6457 --of orders',
  )
    .argument('[id...]', 'the ids that list prints')
    .option('--all', 'acknowledge every open gap of the connector, table, query or link in --of')
    .action(acknowledgeGaps)
  return gaps
}
