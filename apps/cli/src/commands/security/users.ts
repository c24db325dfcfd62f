import { Command, Option } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { integerAtLeast } from '../../flags/value-parsers.ts'
import { outputOption } from '../../output/format.ts'
import { confirmOptions } from '../../prompts/confirm.ts'

const load = () => import('../../security/run-users.ts')

/** `ottla users list|set|delete` */
export function usersCommand(): Command {
  const users = new Command('users').description('Manage SCRAM users.')
  const add = (name: string, description: string) =>
    accessOptions(users.command(name).description(description)).option(
      '--bootstrap-controller <host:port>',
      'connect to these controllers instead of a broker',
    )
  const mechanism = (text: string) => new Option('--mechanism <name>', text).choices(['SCRAM-SHA-256', 'SCRAM-SHA-512'])

  add('list', 'List users with their mechanisms. Passwords are never shown.')
    .argument('[name...]', 'only these users')
    .addOption(outputOption())
    .action(async (names, options) => (await load()).listUsers(names, options))
  add('set', 'Create a user or change a password. The password is prompted for or read from standard input.')
    .argument('<name>', 'the user')
    .option('--password-file <file>', 'read the password from a file')
    .addOption(new Option('--generate', 'generate a random password and print it').conflicts('passwordFile'))
    .addOption(mechanism('only for this mechanism; defaults to both'))
    .option('--iterations <count>', 'from 4096 to 16384', integerAtLeast('--iterations'), 4096)
    .addOption(outputOption())
    .action(async (name, options) => (await load()).setUser(name, options))
  confirmOptions(add('delete', 'Delete users. Their open connections, delegation tokens and ACLs are not affected.'))
    .argument('<name...>', 'the users')
    .addOption(mechanism('only the credential of this mechanism'))
    .addOption(outputOption())
    .action(async (names, options) => (await load()).deleteUsers(names, options))
  return users.addHelpText(
    'after',
    `
Examples:
  ottla users set ann
  ottla users set billing --generate > billing.password
  ottla users delete ann`,
  )
}
