import { Command } from 'commander'
import type { ApplyFlags } from '../apply/run-apply.ts'
import { accessOptions } from '../connection/cluster-access.ts'
import { collectValues } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { YES_OPTION } from '../prompts/confirm.ts'
import { registryOption } from '../schema/registry-option.ts'

/** `ottla plan` */
export function planCommand(): Command {
  return commandWithFiles('plan', 'Show what ottla apply would change.')
    .option('--check', 'exit with 1 if anything would change')
    .option('--current', 'print what the cluster has, in the format of the files')
    .option('--json-schema', 'print the JSON Schema of the files, for editors')
    .addHelpText('after', '\nExamples:\n  ottla plan kafka.yaml\n  ottla plan --current > kafka.yaml')
    .action(async (files: string[], flags: ApplyFlags) => (await import('../apply/run-apply.ts')).runPlan(files, flags))
}

/** `ottla apply` */
export function applyCommand(): Command {
  return commandWithFiles(
    'apply',
    'Make topics, queues, schemas, users, ACLs, quotas, connectors and SQL match a file.',
  )
    .option(...YES_OPTION)
    .option('--allow-data-loss', 'with --yes, allow changes that can lose data, such as shorter retention')
    .option('--allow-key-moves', 'with --yes, allow more partitions or other defaults of a connector, which move keys')
    .option('--allow-wider-access', 'with --yes, allow deletions that give more access, such as that of a deny rule')
    .addHelpText(
      'after',
      '\nExamples:\n  ottla apply kafka.yaml\n  ottla apply kafka/ --var REPLICAS=3 --profile prod --yes',
    )
    .action(async (files: string[], flags: ApplyFlags) =>
      (await import('../apply/run-apply.ts')).runApply(files, flags),
    )
}

function commandWithFiles(name: string, description: string): Command {
  return accessOptions(new Command(name))
    .description(description)
    .argument('[files...]', "YAML or JSON files, or directories of them, in Ottla's or Strimzi's format")
    .addOption(registryOption())
    .option('--connect-url <url>', 'the URL of a Connect worker')
    .option('--sql-url <url>', 'the URL of a SQL server')
    .option('--user <user:password>', "the login for Connect and the SQL server, if it is not the brokers'")
    .option('--token <token>', 'a bearer token instead')
    .option(
      '--var <NAME=value>',
      'a variable, which takes precedence over the environment; can be repeated',
      collectValues,
    )
    .option('--prune', "delete undeclared resources within the files' prefixes")
    .option('--undeclared', 'also list the resources that the files do not declare')
    .option('--rotate', 'set the passwords of existing users again')
    .option('--dev', 'fit a development cluster: fewer replicas, and no ACLs without an authorizer')
    .addOption(outputOption())
}
