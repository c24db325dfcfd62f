import { Command } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { several, wholeNumber } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { confirmOptions } from '../prompts/confirm.ts'

const load = () => import('../security/run-tokens.ts')

/** `ottla tokens create|list|renew|expire` */
export function tokensCommand(): Command {
  const tokens = new Command('tokens').description(
    'Manage delegation tokens, with which workers log in for a user without its password.',
  )
  const add = (name: string, description: string) => accessOptions(tokens.command(name).description(description))

  add('create', 'Create a token and print it, with the HMAC that is its password.')
    .option('--owner <principal>', 'the user that it acts as; the caller by default')
    .option('--renewer <principal>', 'may renew and expire it, too; may be given several times', several)
    .option('--max-lifetime-ms <ms>', 'it cannot be renewed beyond this', wholeNumber('--max-lifetime-ms', 1))
    .addOption(outputOption())
    .action(async (options) => (await load()).createToken(options))
  add('list', 'List the tokens that the caller may see, without their HMACs.')
    .option('--owner <principal>', 'only those of this owner; may be given several times', several)
    .addOption(outputOption())
    .action(async (options) => (await load()).listTokens(options))
  add('renew', 'Extend the life of a token.')
    .argument('<id>', 'the token')
    .option('--period-ms <ms>', "from now on; the broker's own period by default", wholeNumber('--period-ms', 1))
    .addOption(outputOption())
    .action(async (id, options) => (await load()).renewToken(id, options))
  confirmOptions(add('expire', 'End a token. Connections that it has opened stay until their session ends.'))
    .argument('<id>', 'the token')
    .option('--period-ms <ms>', 'after this time; at once by default', wholeNumber('--period-ms'))
    .addOption(outputOption())
    .action(async (id, options) => (await load()).expireToken(id, options))
  return tokens.addHelpText(
    'after',
    `
Examples:
  ottla tokens create --renewer scheduler --command-config ann.properties -o json
  ottla tokens expire --command-config ann.properties -- "$TOKEN_ID"`,
  )
}
