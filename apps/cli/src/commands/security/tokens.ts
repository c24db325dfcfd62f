import { Command } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { collectValues, milliseconds } from '../../flags/value-parsers.ts'
import { outputOption } from '../../output/format.ts'
import { confirmOptions } from '../../prompts/confirm.ts'

const load = () => import('../../security/run-tokens.ts')

/** `ottla tokens create|list|renew|expire` */
export function tokensCommand(): Command {
  const tokens = new Command('tokens').description(
    "Manage delegation tokens, which let a process authenticate as a user without the user's password.",
  )
  const add = (name: string, description: string) => accessOptions(tokens.command(name).description(description))

  add('create', 'Create a token and print it with its HMAC, which serves as the password.')
    .option('--owner <principal>', 'the user that the token acts as; defaults to the caller')
    .option(
      '--renewer <principal>',
      'another principal that may renew and expire the token; can be repeated',
      collectValues,
    )
    .option(
      '--max-lifetime-ms <ms>',
      'the lifetime beyond which the token cannot be renewed',
      milliseconds('--max-lifetime-ms', 1),
    )
    .addOption(outputOption())
    .action(async (options) => (await load()).createToken(options))
  add('list', 'List the tokens that the caller may see, without their HMACs.')
    .option('--owner <principal>', 'only tokens of this owner; can be repeated', collectValues)
    .addOption(outputOption())
    .action(async (options) => (await load()).listTokens(options))
  add('renew', 'Extend the expiry time of a token.')
    .argument('<id>', 'the token id')
    .option(
      '--period-ms <ms>',
      "the new validity period, counted from now; defaults to the broker's setting",
      milliseconds('--period-ms', 1),
    )
    .addOption(outputOption())
    .action(async (id, options) => (await load()).renewToken(id, options))
  confirmOptions(add('expire', 'Expire a token. Connections that used it stay open until their session ends.'))
    .argument('<id>', 'the token id')
    .option(
      '--period-ms <ms>',
      'expire the token after this period; defaults to immediately',
      milliseconds('--period-ms'),
    )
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
